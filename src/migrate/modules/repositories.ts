/** @module Translates the modules that configure package repositories. The steps write the same files as Ansible. */
import { call, type Expr, hcl, literal, literalValue, template } from "../expression/expr.ts";
import { conditional, equals, mapValue, not, orElse } from "../expression/logic.ts";
import { takeCertificateCheck } from "./downloads.ts";
import type { ModuleTask, ModuleTranslator, StepDraft } from "./module-translator.ts";
import {
  branch,
  hasSample,
  isPossible,
  takeDefaults,
  takeNonEmpty,
  takePresence,
  takeRequired,
  takeState,
} from "./parameters/choices.ts";
import { ownershipSettings, permissionsStep, takeFileAttributes } from "./parameters/file-attributes.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { editOutline, joinList, matchParts, outline, replaceAll, textIfSet } from "./parameters/strings.ts";

/** Matches a one-line source. The group is its URL without the scheme and the login. */
const sourceUrl = /^\s*deb(?:-src)?\s+(?:\[[^\]]*\]\s*)?(?:\w+:\/\/)?(?:[^\s@]*@)?(\S+)/;

/** Returns the name that Ansible derives for the file of a source. */
function suggestFileName(repo: Expr): Expr {
  const known = sourceUrl.exec(outline(repo))?.[1];
  const url =
    known && !known.includes("\0") ? literal(known) : hcl("string")`regex(${sourceUrl.source}, ${repo})[0]`;
  return replaceAll(replaceAll(url, /[^a-zA-Z0-9]+/, "_"), /^_|_$/, "");
}

function ppaStep(task: ModuleTask, repo: Expr): StepDraft {
  takeCertificateCheck(task);
  takeDefaults(task, { codename: null });
  task.differ("ppa-tool");
  const archive = matchParts(repo, /^ppa:(.*)$/)?.[0] ?? call("string", "trimprefix", repo, "ppa:");
  const pattern = template("^[^#]*//ppa.launchpad(content)?.net/", archive, "(/ppa)?/ubuntu");
  const isListed = sh`grep -rqsE --include=*.list --include=*.sources ${pattern} /etc/apt`;
  const isPresent = equals(takeState(task), "present");
  const run = sh`add-apt-repository -y${{ raw: conditional(isPresent, "", " --remove") }} ${repo}`;
  return conditionalCommand(run, template(conditional(isPresent, "", "! "), isListed), repo);
}

const aptRepository: ModuleTranslator = {
  names: ["apt_repository"],
  becomes: "`line` in the same file in `/etc/apt/sources.list.d`. A `ppa:` source becomes a `command`.",
  translate(task) {
    const repo = mapValue(takeRequired(task, "repo"), (one) => editOutline(one, (text) => text.trim()));
    if (outline(repo).startsWith("ppa:") || hasSample(task, repo, /^ppa:/)) return [ppaStep(task, repo)];
    // Ansible uses these parameters only to look up a PPA.
    task.take("codename", "validate_certs");
    task.differ("source-file");
    const path = template(
      "/etc/apt/sources.list.d/",
      orElse(task.takeString("filename"), suggestFileName(repo)),
      ".list",
    );
    const state = takePresence(task);
    return [
      { kind: "line", settings: { path, line: repo, create: true, state }, key: repo, isOrdered: true },
      ...permissionsStep(path, takeFileAttributes(task), { ignore_missing: state && true }).map((step) => ({
        ...step,
        key: repo,
      })),
    ];
  },
};

const aptKey: ModuleTranslator = {
  names: ["apt_key"],
  becomes:
    "A `command` that runs `apt-key`, as Ansible does. Debian 13 no longer has that program, so prefer a `repository` step.",
  translate(task) {
    takeCertificateCheck(task, task.has("url"));
    const given = task.takeString("id");
    const id = given && replaceAll(given, /^0x| /, "");
    const [url, file, data, server] = ["url", "file", "data", "keyserver"].map((name) =>
      task.takeString(name),
    );
    const tool = {
      raw: template(
        "apt-key",
        textIfSet(task.takeString("keyring"), (keyring) => sh` --keyring ${keyring}`),
      ),
    };
    const isKnown = id && mapValue(id, (one) => sh`${tool} adv --list-public-keys ${one}`);
    const state = takeState(task);
    const key = id ?? url ?? file;
    return [
      ...branch(equals(state, "present"), () => {
        const run =
          (url && sh`{ curl -fsSL ${url} || wget -qO- ${url}; } | ${tool} add -`) ??
          (server && id && sh`${tool} adv --no-tty --keyserver ${server} --recv ${id}`) ??
          (data && sh`printf '%s\n' ${data} | ${tool} add -`) ??
          sh`${tool} add ${file ?? task.manual("The task has no source for the key. Write a repository step.")}`;
        return [{ kind: "command", settings: { run, unless: isKnown }, key }];
      }),
      ...branch(equals(state, "absent"), () => {
        if (!id || !isKnown) return task.manual("Removing a key needs its id. Write the step by hand.");
        return [
          { ...conditionalCommand(sh`${tool} del ${id}`, template("! ", isKnown), key), suffix: "absent" },
        ];
      }),
    ];
  },
};

/** The parameters of a module that become the fields of a file, by type. */
interface FieldTypes {
  readonly bools: readonly string[];
  readonly lists: readonly string[];
  readonly strings: readonly string[];
}

/** Takes the parameters that become fields, and formats their values. */
function takeFields(
  task: ModuleTask,
  { bools, lists, strings }: FieldTypes,
  [yes, no]: readonly [string, string],
): Map<string, Expr> {
  const take = (names: readonly string[], read: (name: string) => Expr | undefined) =>
    names.flatMap((name) => [read(name)].flatMap((value) => (value ? [[name, value] as const] : [])));
  const convert = (value: Expr | undefined, format: (value: Expr) => Expr) =>
    value && mapValue(value, format);
  return new Map([
    ...take(bools, (name) => convert(task.takeBool(name), (value) => conditional(value, yes, no))),
    ...take(lists, (name) => convert(task.takeList(name), (value) => joinList(" ", value))),
    ...take(strings, (name) => task.takeString(name)),
  ]);
}

/** Formats the fields that are set, in the order of their names. */
const formatFields = (fields: ReadonlyMap<string, Expr>, format: (name: string, value: Expr) => Expr): Expr =>
  template(
    ...[...fields.keys()].sort().map((name) => textIfSet(fields.get(name), (value) => format(name, value))),
  );

/** Returns the steps that write or remove the file of a repository. */
function repositoryFileSteps(task: ModuleTask, path: Expr, build: () => StepDraft): readonly StepDraft[] {
  const isPresent = equals(takeState(task), "present");
  return [
    ...branch(isPresent, () => [build()]),
    ...branch(not(isPresent), () => [
      { kind: "absent", suffix: isPossible(isPresent) ? "absent" : undefined, settings: { path } },
    ]),
  ];
}

const deb822Fields: FieldTypes = {
  bools: [
    "allow_downgrade_to_insecure",
    "allow_insecure",
    "allow_weak",
    "by_hash",
    "check_date",
    "check_valid_until",
    "enabled",
    "pdiffs",
    "trusted",
  ],
  lists: [
    "architectures",
    "components",
    "exclude",
    "include",
    "languages",
    "suites",
    "targets",
    "types",
    "uris",
  ],
  strings: ["date_max_future", "inrelease_path", "name", "signed_by"],
};

function formatDeb822Field(name: string, value: Expr): Expr {
  const title =
    { name: "X-Repolib-Name", uris: "URIs" }[name] ??
    name.replaceAll("_", "-").replace(/\b\w/g, (letter) => letter.toUpperCase());
  if (!outline(value).includes("\n")) return template(title, ": ", value, "\n");
  const indent = (text: string) =>
    text
      .trim()
      .split("\n")
      .map((line) => ` ${line.trim() || "."}\n`)
      .join("");
  return template(title, ":\n", editOutline(value, indent));
}

const deb822Repository: ModuleTranslator = {
  names: ["deb822_repository"],
  becomes: "`file` with the same content, and `download` if `signed_by` is a URL.",
  translate(task) {
    const slug = replaceAll(takeRequired(task, "name"), / /, "-");
    const fields = takeFields(task, deb822Fields, ["yes", "no"]);
    fields.set("types", orElse(fields.get("types"), "deb"));
    const key = fields.get("signed_by");
    if (key && literalValue(key) === undefined && hasSample(task, key, /\n/))
      task.manual("The parameter signed_by is a computed key. Write a repository step with the setting key.");
    const url = key && (/^https?:/.test(outline(key)) || hasSample(task, key, /^https?:/)) ? key : undefined;
    // Ansible names the key after its content, which only the URL can suggest here.
    const isBinary = url !== undefined && (outline(url).endsWith(".gpg") || hasSample(task, url, /\.gpg$/));
    const keyPath = template("/etc/apt/keyrings/", slug, isBinary ? ".gpg" : ".asc");
    if (url) {
      fields.set("signed_by", keyPath);
      task.differ("key-format");
    }
    const path = template("/etc/apt/sources.list.d/", slug, ".sources");
    const attributes = takeFileAttributes(task);
    const mode = orElse(attributes.mode ?? attributes.symbolicMode, "0644");
    const steps = repositoryFileSteps(task, path, () => ({
      kind: "file",
      settings: { path, content: formatFields(fields, formatDeb822Field), mode },
    }));
    const written = steps.filter(({ kind }) => kind === "file" && url);
    return [
      ...written.map(({ when }) => ({
        kind: "download",
        suffix: "key",
        when,
        settings: { path: keyPath, url, mode: "0644" },
      })),
      ...steps,
    ];
  },
};

const yumFields: FieldTypes = {
  bools: [
    "countme",
    "enabled",
    "gpgcheck",
    "module_hotfixes",
    "repo_gpgcheck",
    "skip_if_unavailable",
    "sslverify",
  ],
  lists: ["baseurl", "exclude", "gpgkey", "includepkgs"],
  strings: [
    "cost",
    "failovermethod",
    "metadata_expire",
    "metalink",
    "mirrorlist",
    "priority",
    "proxy",
    "sslcacert",
    "timeout",
  ],
};

const yumRepository: ModuleTranslator = {
  names: ["yum_repository"],
  becomes: "`file`, for a repository that has a file of its own.",
  translate(task) {
    takeDefaults(task, { reposdir: "/etc/yum.repos.d" });
    const [name, description] = [takeRequired(task, "name"), task.takeString("description")];
    const path = template("/etc/yum.repos.d/", orElse(takeNonEmpty(task, "file"), name), ".repo");
    const fields = takeFields(task, yumFields, ["1", "0"]);
    if (description) fields.set("name", description);
    const attributes = takeFileAttributes(task);
    task.differ("text-layout", "The step manages the whole file, so it removes other repositories from it.");
    const content = template(
      "[",
      name,
      "]\n",
      formatFields(fields, (field, value) => template(field, " = ", value, "\n")),
      "\n",
    );
    return repositoryFileSteps(task, path, () => ({
      kind: "file",
      settings: {
        path,
        content,
        ...ownershipSettings(attributes),
        mode: attributes.mode ?? attributes.symbolicMode,
      },
    }));
  },
};

export const repositoryTranslators: readonly ModuleTranslator[] = [
  aptRepository,
  aptKey,
  deb822Repository,
  yumRepository,
];
