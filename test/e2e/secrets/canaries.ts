/**
 * @module Defines a table of canaries, which has a different secret for each source and use. Steps write all of them to
 * a host, where each type of failure then prints all of them.
 */
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { rootToken, type VaultServer } from "../../engines/ephemeral/vault-server.ts";
import type { TestHosts } from "../../support/lab/host.ts";
import { renderHostBlocks } from "../faults/interrupted-circuit.ts";

/** The expression for each source. `USE` stands for the name of a use. */
const sources = {
  variable: "var.sensitive.USE",
  ephemeral_variable: "var.ephemeral.USE",
  sops: 'provider::conn3x::sops("sops.json").USE',
  ephemeral_sops: "ephemeral.conn3x_sops.all.data.USE",
  vault: "ephemeral.conn3x_vault_secret.all.data.USE",
  module_output: "module.store.secrets.USE",
  marked: 'sensitive(jsondecode(file("marked.json")).USE)',
  command_output: "step.read_USE.sensitive_stdout",
};

/** The content of a file for each use, and the command that extracts the secret from that file. */
const uses = {
  whole: ["SECRET", "cat"],
  // The shortest secret that is masked in the errors of other steps has eight characters.
  short: ['"PW=${SECRET}"', "cut -c4-"],
  string: ['"PW=${SECRET}\\n"', "cut -c4-"],
  template: ['templatefile("pw.tftpl", { pw = SECRET })', "cut -c4-"],
  jinja: ['provider::conn3x::jinja("pw.j2", { pw = SECRET })', "cut -c4-"],
  json: ["jsonencode({ pw = SECRET })", `sed 's/^{"pw":"//; s/"}$//; s/\\\\//g'`],
} as const;

/** Prints a line for each source, with the name and value of each canary. `$2` is a filter for the values. */
const printScript = `for source in ${Object.keys(sources).join(" ")}; do
${Object.entries(uses)
  .map(
    ([use, [, extract]]) =>
      `printf '%s=%s ' "$1/$source/${use}" "$(${extract} /srv/canaries/$source.${use} | eval "\${2:-cat}")"`,
  )
  .join("\n")}
echo
done
exit 1
`;

const print = (failure: string) => `command {\nrun = "sh /srv/print ${failure}"\n}`;
const succeed = 'command {\nrun = "true"\n}';
const notifier = (name: string) =>
  `step "${name}" {\nfile {\npath = "/srv/${name}"\ncontent = "new"\n}\nnotify = [handler.${name}]\n}`;
const handler = (name: string, body: string) => `${notifier(name)}\nhandler "${name}" {\n${body}\n}`;

/** The steps of each failure. */
const failures = {
  check: handler("check", `${succeed}\ncheck {\n${print("check")}\n}`),
  verify: handler("verify", `${succeed}\nverify {\n${print("verify")}\n}`),
  journal: handler("journal", 'service {\nname = "canary"\naction = "restart"\n}'),
  restore: handler("restore", `${print("restore")}\nrestore_on_failure = true`),
  command: `step "command" {\n${print("command")}\n}`,
  validate:
    'step "validate" {\nfile {\npath = "/srv/validate"\ncontent = "new"\nvalidate = "sh /srv/print validate cat %s"\n}\n}',
  escaped: `step "escaped" {\n${print("escaped 'sed -f /srv/escape.sed'")}\n}`,
  shortened: `step "shortened" {\n${print("shortened 'sed -f /srv/shorten.sed'")}\n}`,
  wrapped: `step "wrapped" {\n${print("wrapped >/srv/out || tr -d '\\\\n' </srv/out | fold -w 131 && false")}\n}`,
};

const names = Object.keys(sources).flatMap((source) =>
  Object.keys(uses).map((use) => [source, use] as const),
);

/** The labels that the failures print in front of the canaries, such as `check/vault/string=`. */
export const labels = Object.keys(failures).flatMap((failure) =>
  names.map(([source, use]) => `${failure}/${source}/${use}=`),
);

/** The script that prepares the host. */
const hostSetUp = `set -e
rm -rf /srv/canaries ${Object.keys(failures)
  .map((name) => `/srv/${name}`)
  .join(" ")}
mkdir /srv/canaries
echo old >/srv/restore
cat >/srv/print <<'END'
${printScript}END
printf '%s\\n' 's/"/\\\\"/g' >/srv/escape.sed
echo 's/tail$/.../' >/srv/shorten.sed
printf '[Service]\\nType=oneshot\\nExecStart=/bin/sh /srv/print journal\\n' >/etc/systemd/system/canary.service
systemctl daemon-reload`;

/** Returns the configuration. A failure stops its host, so each one has its own name for the same machine. */
export function renderCanaries({ lab, hosts: [host] }: TestHosts): string {
  const circuit = (name: string, body: string) =>
    `circuit "${name}" {\n${renderHostBlocks(lab, [{ ...host!, name }])}${body}\n}\n`;
  const reads = Object.keys(uses).map(
    (use) =>
      `step "read_${use}" {\ncommand {\nrun = "cat /srv/seed.${use}"\nsensitive = true\nstore_sensitive_stdout = true\n}\n}\n`,
  );
  const files = Object.entries(sources).flatMap(([source, secret]) =>
    Object.entries(uses).map(([use, [content]]) => {
      const value = content.replace("SECRET", secret.replace("USE", use));
      return `step "${source}_${use}" {\nfile {\npath = "/srv/canaries/${source}.${use}"\nsecret_content = ${value}\n}\n}\n`;
    }),
  );
  return `variable "sensitive" {\ntype = map(string)\nsensitive = true\n}
variable "ephemeral" {\ntype = map(string)\nephemeral = true\n}
ephemeral "conn3x_sops" "all" {\npath = "ephemeral_sops.json"\n}
ephemeral "conn3x_vault_secret" "all" {\npath = "canaries"\n}
module "store" {\nsource = "./store"\n}
${circuit("plant", [...reads, ...files].join(""))}${Object.entries(failures)
  .map(([name, steps]) => circuit(name, `depends_on = [circuit.plant]\n${steps}`))
  .join("")}`;
}

/** The programs that hold secrets. */
export interface SecretStores {
  readonly vault: VaultServer;
  readonly sops: string;
  readonly ageKeygen: string;
}

/**
 * Generates the canaries and puts them in their sources.
 * @returns the environment for Conn3x, and the random part of each canary by its name
 */
export async function plantCanaries(directory: string, { hosts: [host] }: TestHosts, stores: SecretStores) {
  const parts: Record<string, string> = {};
  const generate = (source: keyof typeof sources) =>
    Object.fromEntries(
      Object.keys(uses).map((use) => {
        const part = `Z${randomBytes(6).toString("hex")}`.slice(0, use === "short" ? 8 : 13);
        parts[`${source}/${use}`] = part;
        // The quote makes the JSON form differ from the secret.
        return [use, use === "short" ? part : `pw"${part}tail`];
      }),
    );
  const json = (source: keyof typeof sources) => JSON.stringify(generate(source));
  const key = execFileSync(stores.ageKeygen, { encoding: "utf8", stdio: "pipe" });
  const files = {
    "pw.tftpl": "PW=${pw}\n",
    "pw.j2": "PW={{ pw }}\n",
    "sops.json": json("sops"),
    "ephemeral_sops.json": json("ephemeral_sops"),
    "marked.json": json("marked"),
    "store/secrets.json": json("module_output"),
    "store/main.tf":
      'output "secrets" {\nsensitive = true\nvalue = jsondecode(file("${path.module}/secrets.json"))\n}\n',
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
    if (name.endsWith("sops.json"))
      execFileSync(stores.sops, ["encrypt", "-i", "--age", /age1\w+/.exec(key)![0], join(directory, name)]);
  }
  await stores.vault.call("POST", "secret/data/canaries", { data: generate("vault") });
  const seeds = Object.entries(generate("command_output"));
  await host!.must(
    [hostSetUp, ...seeds.map(([use, seed]) => `printf '${seed}' >/srv/seed.${use}`)].join("\n"),
  );
  const env = {
    SOPS_AGE_KEY: key,
    VAULT_ADDR: stores.vault.address,
    VAULT_TOKEN: rootToken,
    TF_VAR_sensitive: json("variable"),
    TF_VAR_ephemeral: json("ephemeral_variable"),
  };
  return { env, parts };
}
