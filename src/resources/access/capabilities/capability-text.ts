/** @module Lists the capability names of capabilities(7), and parses the text format of cap_from_text(3). */

/** The names of all Linux capabilities, indexed by capability number. */
export const capabilityNames: readonly string[] =
  `chown dac_override dac_read_search fowner fsetid kill setgid setuid setpcap
linux_immutable net_bind_service net_broadcast net_admin net_raw ipc_lock ipc_owner sys_module sys_rawio sys_chroot sys_ptrace
sys_pacct sys_admin sys_boot sys_nice sys_resource sys_time sys_tty_config mknod lease audit_write audit_control setfcap
mac_override mac_admin syslog wake_alarm block_suspend audit_read perfmon bpf checkpoint_restore`
    .split(/\s/)
    .map((name) => `cap_${name}`);

/**
 * Converts a capability name in Docker's (`NET_RAW`) or systemd's (`CAP_NET_RAW`) style to libcap's form,
 * `cap_net_raw`.
 */
export const normaliseCapabilityName = (name: string): string =>
  `cap_${name.toLowerCase().replace(/^cap_/, "")}`;

export const sortFlags = (flags: string): string =>
  [..."eip"].filter((flag) => flags.includes(flag)).join("");

/**
 * Parses getcap output into a map from capability names to flags such as `ep`. Supported formats include
 * `cap_a,cap_b=ep`, `=ep cap_a-ep` and the older `= cap_a+ep`.
 */
export function parseCapabilities(text: string): ReadonlyMap<string, string> {
  const sets = new Map<string, string>();
  for (const clause of text.split(" ")) {
    const [, list, actions = ""] = /^([\w,]*)((?:[=+-][eip]*)+)$/.exec(clause) ?? [];
    const names = list === "" || list === "all" ? capabilityNames : (list?.split(",") ?? []);
    for (const name of names.map((one) => capabilityNames[Number(one)] ?? one))
      sets.set(name, actions.split(/(?=[=+-])/).reduce(applyAction, sets.get(name) ?? ""));
  }
  return new Map([...sets].filter(([, flags]) => flags !== ""));
}

function applyAction(flags: string, action: string): string {
  if (action.startsWith("-")) return [...flags].filter((flag) => !action.includes(flag)).join("");
  return sortFlags(action.startsWith("+") ? flags + action : action);
}
