/** Passes a sensitive variable to each setting that a step writes to its host, and searches for it as `nobody`. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { describeLab } from "../../support/lab/for-tests.ts";
import { createCircuitFixture } from "../circuit-fixture.ts";
import { conn3xJson } from "../conn3x.ts";
import { step } from "../diagnostics/diagnostic-cases.ts";
import { createKindFixture } from "../kind-fixture.ts";

const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGUh";
const [fresh, open] = ['path = "/srv/c/new"', 'path = "/srv/c/open"'];
const empty = 'path = "/srv/c/empty"';
const repository = 'name = "c"; update_cache = false';
const certificate = 'path = "/srv/c/c.crt"; key_path = "/srv/c/c.key"';

/** The kinds and their settings. `CANARY` stands for the sensitive value, inside a quoted string. */
const cases = [
  ["file", `${fresh}; content = "CANARY"`],
  ["file", `${fresh}; content_base64 = base64encode("CANARY")`],
  ["file", `${fresh}; secret_content = "CANARY"`],
  ["file", `${open}; secret_content = "CANARY"`],
  ["template", `${fresh}; source = "c.tftpl"; vars = { a = "CANARY" }`],
  ["fragments", `${fresh}; parts = { a = "CANARY" }`],
  ["fragments", `${fresh}; parts = { a = "a" }; header = "CANARY"`],
  ["fragments", `${fresh}; parts = { a = "a", b = "b" }; separator = "CANARY"`],
  ["line", `${open}; line = "CANARY"`],
  ["line", `${fresh}; line = "CANARY"; create = true`],
  ["block", `${open}; name = "a"; content = "CANARY"`],
  ["block", `${open}; name = "CANARY"; content = "a"`],
  ["block", `${open}; name = "a"; content = "a"; marker = "# {mark} {name} CANARY"`],
  ["replace", `${open}; regexp = "^a=1$"; replacement = "CANARY"`],
  ["ini", `${open}; key = "a"; value = "CANARY"`],
  ["ini", `${open}; key = "a"; values = ["CANARY"]`],
  ["ini", `${open}; key = "CANARY"; value = "a"`],
  ["ini", `${open}; section = "CANARY"; key = "a"; value = "a"`],
  ["json_value", `${empty}; key = ["a"]; value = { b = "CANARY" }`],
  ["yaml_value", `${empty}; key = ["CANARY"]; value = 1`],
  ["toml_value", `${empty}; key = ["a"]; value = "CANARY"`],
  ["link", `${fresh}; target = "/srv/CANARY"`],
  ["hosts_entry", 'name = "a.test"; addresses = ["192.0.2.1"]; aliases = ["CANARY"]'],
  ["hostname", 'name = "CANARY"; live = false'],
  ["limits", 'name = "c"; domain = "CANARY"; soft = { nofile = 1024 }'],
  ["sysctl", 'name = "kernel.domainname"; value = "CANARY"; live = false'],
  ["kernel_module", 'name = "dummy"; options = { a = "CANARY" }; live = false'],
  ["apparmor_profile", 'name = "c"; content = "# CANARY\\nprofile c {\\n}\\n"; live = false'],
  ["mount", `${fresh}; source = "CANARY"; type = "tmpfs"; live = false`],
  ["mount", `${fresh}; source = "tmpfs"; type = "tmpfs"; options = ["x-a=CANARY"]; live = false`],
  ["repository", `${repository}; url = "https://localhost/CANARY"; suites = ["a"]`],
  ["repository", `${repository}; url = "https://localhost"; suites = ["CANARY"]`],
  ["repository", `${repository}; url = "https://localhost"; suites = ["a"]; options = { A = "CANARY" }`],
  ["debconf", 'question = "c/plain"; value = "CANARY"'],
  ["debconf", 'question = "c/hidden"; password = "CANARY"'],
  ["git", `${fresh}; url = "https://localhost/CANARY"`],
  ["python_environment", `${fresh}; packages = ["a"]; index_url = "https://localhost/CANARY"`],
  ["flatpak", 'name = "com.example.A"; remote = "a"; remote_url = "https://localhost/CANARY"'],
  ["user", 'name = "canary"; comment = "CANARY"'],
  ["sudoers", 'name = "c"; users = ["plain"]; commands = ["/bin/echo CANARY"]'],
  ["authorized_key", `user = "plain"; key = "${key} CANARY"`],
  ["known_host", `name = "CANARY"; key = "${key}"`],
  ["known_host", `name = "CANARY"; key = "${key}"; user = "plain"`],
  ["ssh_config_option", 'host = "a"; name = "SetEnv"; value = "A=CANARY"'],
  ["ssh_config_option", 'host = "a"; name = "SetEnv"; value = "A=CANARY"; user = "plain"'],
  ["sshd", 'name = "c"; settings = { SetEnv = "A=CANARY" }'],
  ["certificate", `${certificate}; common_name = "CANARY"`],
] as const;

describeLab("sensitive values on the host", () => {
  const { lab, host } = createKindFixture();
  const directories = "/etc /srv /home /tmp /var/tmp /var/cache/debconf /var/backups";
  beforeAll(async () => void (await host().must("mkdir -p /srv/c")));

  test.each(cases.map((one, i) => [...one, `kanarie${i}x`]))("%s { %s }", async (kind, settings, canary) => {
    await host().must("cd /srv/c; rm -rf ./*; echo a=1 >open; : >empty; chmod 644 open empty");
    const variable = `variable "c" {\nsensitive = true\ndefault = "${canary}"\n}`;
    const steps = step("c", kind, settings.replace("CANARY", "${var.c}"));
    const { directory } = createCircuitFixture(lab, steps, variable);
    writeFileSync(join(directory, "c.tftpl"), "${a}");
    const { diagnostics } = await conn3xJson(directory, "apply", "-auto-approve");
    const errors = diagnostics.filter(({ severity }) => severity === "error");
    const search = `grep -rIls ${canary} ${directories}; find ${directories} -lname '*${canary}*'`;
    const hits = (user: string) => host().must(`runuser -u ${user} -- sh -c "${search}" 2>/dev/null || true`);
    expect(await hits("nobody")).toBe("");
    // A step that is not refused must have written the canary, or the search would prove nothing.
    if (errors.length === 0) expect(await hits("root")).not.toBe("");
    else expect(errors).toContainEqual(expect.objectContaining({ code: "secret-exposed" }));
  });
});
