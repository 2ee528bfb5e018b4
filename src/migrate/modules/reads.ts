/** @module Translates the modules that only read the host, and maps the attributes of the steps to Ansible's results. */
import {
  call,
  type Expr,
  hcl,
  index,
  literal,
  literalValue,
  object,
  type StaticType,
} from "../expression/expr.ts";
import { conditional, equals, not, orElse } from "../expression/logic.ts";
import type { ModuleTask, ModuleTranslator } from "./module-translator.ts";
import { hasSample, isPossible, takeDefaults, takeRequired } from "./parameters/choices.ts";
import { takePath } from "./parameters/file-attributes.ts";

const attribute = (step: Expr, name: string, type: StaticType): Expr => ({ ...index(step, name), type });

const usesResult = (task: ModuleTask, name: string): boolean =>
  task.usedResults.some((used) => used === name || used.startsWith(`${name}.`));

const stat: ModuleTranslator = {
  names: ["stat"],
  becomes:
    "`stat`. The result has the type, mode, owner, size, time and link target. `checksum` requires `checksum_algorithm: sha256`.",
  translate(task) {
    const path = takePath(task, "path", "dest", "name");
    const hasChecksum =
      literalValue(task.takeString("checksum_algorithm", "checksum")) === "sha256" &&
      usesResult(task, "stat.checksum");
    const result = (step: Expr) => {
      // Ansible omits these attributes for a missing path, and the step reports null.
      const read = (name: string, type: StaticType) => ({ ...attribute(step, name, type), nullable: true });
      const is = (type: string) =>
        conditional(attribute(step, "exists", "bool"), equals(attribute(step, "type", "string"), type), null);
      const attributes = {
        exists: attribute(step, "exists", "bool"),
        path,
        isdir: is("directory"),
        isreg: is("file"),
        islnk: is("link"),
        issock: is("socket"),
        isblk: is("block_device"),
        mode: read("mode", "string"),
        pw_name: read("owner", "string"),
        gr_name: read("group", "string"),
        uid: read("uid", "number"),
        gid: read("gid", "number"),
        size: read("size", "number"),
        mtime: read("mtime", "number"),
        lnk_target: read("link_target", "string"),
        lnk_source: read("real_path", "string"),
        readable: read("readable", "bool"),
        writeable: read("writable", "bool"),
        executable: read("executable", "bool"),
        checksum: hasChecksum ? read("sha256", "string") : undefined,
      };
      return { stat: object(attributes) };
    };
    return [
      {
        kind: "stat",
        settings: { path, follow: task.takeBool("follow"), checksum: hasChecksum || undefined },
        result,
      },
    ];
  },
};

const find: ModuleTranslator = {
  names: ["find"],
  becomes:
    "`find`, with shell patterns. The result has `matched`, and the `path` of each file in sorted order.",
  translate(task) {
    takeDefaults(task, { use_regex: false, follow: false });
    const settings = {
      paths: task.takeList("paths", "path", "name"),
      patterns: task.takeList("patterns", "pattern"),
      excludes: task.takeList("excludes", "exclude"),
      type: task.takeString("file_type"),
      recurse: task.takeBool("recurse"),
      depth: task.take("depth"),
      hidden: task.takeBool("hidden"),
    };
    const result = (step: Expr) => ({
      files: {
        ...hcl("list")`[for file in ${index(step, "files")} : { path = file }]`,
        fields: new Map([["path", "string" as const]]),
      },
      matched: call("number", "length", index(step, "files")),
    });
    return [{ kind: "find", settings, result }];
  },
};

const getent: ModuleTranslator = {
  names: ["getent"],
  becomes: "`getent`",
  translate(task) {
    const [database, key] = [takeRequired(task, "database"), task.takeString("key")];
    const name = literalValue(database);
    if (typeof name !== "string" || name.endsWith("shadow"))
      task.manual("The database is computed or contains password hashes. Write a getent step by hand.");
    const failsIfMissing = orElse(task.takeBool("fail_key"), true);
    if (key && isPossible(failsIfMissing)) task.differ("missing-object");
    const facts = (step: Expr) => {
      const entries = attribute(step, "entries", "map");
      // Without fail_key, Ansible maps a missing key to null.
      const withKey =
        key && isPossible(not(failsIfMissing)) ? hcl("map")`merge({ ${key} = null }, ${entries})` : entries;
      return { [`getent_${name}`]: withKey };
    };
    const settings = { database, key, separator: task.takeString("split") };
    return [{ kind: "getent", settings, facts, result: (step) => ({ ansible_facts: object(facts(step)) }) }];
  },
};

const slurp: ModuleTranslator = {
  names: ["slurp"],
  becomes:
    "`read_file`. `no_log` sets `sensitive`. Without it, set `sensitive` yourself if not all users can read the file.",
  translate(task) {
    const path = takePath(task, "src", "path");
    task.differ("missing-object");
    const result = (step: Expr) => ({
      content: attribute(step, "content_base64", "string"),
      encoding: literal("base64"),
      source: path,
    });
    return [{ kind: "read_file", settings: { path }, result }];
  },
};

/** Defines a module that sets one fact, which is parsed from the output of a query. */
const factQuery = (
  name: string,
  fact: string,
  run: string,
  parse: (output: Expr) => Expr,
  limits: string,
): ModuleTranslator => ({
  names: [name],
  becomes: `\`query\`. ${limits}`,
  translate(task) {
    takeDefaults(task, { strategy: "first" });
    if (hasSample(task, task.takeList("manager"), /^(?!(?:auto|apt|rpm|dnf5?|yum|zypper)$)/))
      task.manual("Only the packages of dpkg and rpm are listed. Write a query step.");
    task.differ("partial-facts", limits);
    const facts = (step: Expr) => ({ [fact]: parse(index(step, "stdout")) });
    return [
      { kind: "query", settings: { run }, facts, result: (step) => ({ ansible_facts: object(facts(step)) }) },
    ];
  },
});

const packageFacts = factQuery(
  "package_facts",
  "packages",
  `if command -v dpkg-query >/dev/null; then dpkg-query -W -f '\${db:Status-Status} \${Package} \${Version} \${Architecture}\\n' | sed -n 's/^installed //p'; else rpm -qa --qf '%{NAME} %{VERSION} %{ARCH}\\n'; fi`,
  (output) =>
    hcl(
      "map",
    )`{ for row in regexall("(?m)^(\\S+) (\\S+) (\\S+)$", ${output}) : row[0] => { name = row[0], version = row[1], arch = row[2] }... }`,
  "Each package has `name`, `version` and `arch`, from dpkg or rpm.",
);

const serviceFacts = factQuery(
  "service_facts",
  "services",
  `{ systemctl list-units --type service --all --plain --no-legend; echo; systemctl list-unit-files --type service --no-legend; } | awk '
  !NF { files = 1; next }
  !files { state[$1] = $4 == "running" ? $4 : "stopped"; status[$1] = $2 == "loaded" ? $3 : $2; next }
  !($1 in state) { state[$1] = "inactive" }
  status[$1] !~ /^(not-found|masked|failed)$/ { status[$1] = $2 }
  END { for (name in state) print name, state[name], status[name] }' | sort
`,
  (output) =>
    hcl(
      "map",
    )`{ for row in regexall("(\\S+) (\\S+) (\\S+)", ${output}) : row[0] => { name = row[0], state = row[1], status = row[2], source = "systemd" } }`,
  "Each systemd service has `name`, `state`, `status` and `source`.",
);

export const readTranslators: readonly ModuleTranslator[] = [
  stat,
  find,
  getent,
  slurp,
  packageFacts,
  serviceFacts,
];
