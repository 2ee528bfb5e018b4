/**
 * @module The `conn3x_json_value`, `conn3x_yaml_value` and `conn3x_toml_value` steps, which manage a single value in a
 * structured file.
 *
 * Other tools load, merge and rewrite the whole file (Salt's `file.serialize`, Ansible's
 * `from_yaml | combine | to_yaml`). These steps avoid the problems of that approach:
 * - Comments, ordering and indentation are lost.
 * - Large integers are rounded, and `1.0` becomes `1`.
 * - Values such as `no` and `0755` change their type.
 * - Keys that contain dots cannot be addressed.
 * - A file with a syntax error is overwritten.
 *
 * See saltstack/salt#61497.
 */

import { isDeepStrictEqual } from "node:util";
import {
  absolutePath,
  checkPresence,
  createSettings,
  defineStep,
  definiteValue,
  dynamic,
  editWriteSettings,
  type FilePart,
  filePartHooks,
  type MaybeUnknown,
  number,
  onRemove,
  type Plain,
  partPresence,
  secretForm,
  secretIntact,
  splitImportId,
  stringList,
  wholeNumber,
} from "../../framework/index.ts";
import { createValuePart } from "./edit.ts";
import type { DocumentParser } from "./editable-document.ts";
import { parseJson } from "./json.ts";
import { parseToml } from "./toml.ts";
import { parseYaml } from "./yaml.ts";

/** Formats a key path as `a.b`. Dots and backslashes within a name are escaped with a backslash. */
const formatKey = (key: readonly string[]): string =>
  key.map((name) => name.replace(/[.\\]/g, "\\$&")).join(".");

/**
 * Formats the `key` setting for plan output, such as `log.level`. If the whole setting is sensitive or unknown, it is
 * passed in as a placeholder string and returned unchanged.
 */
const displayKey = (key: readonly MaybeUnknown<string>[] | string | null | undefined): string =>
  typeof key === "string"
    ? key
    : formatKey((key ?? []).map((name) => definiteValue(name) ?? "(known after apply)"));

const parseKey = (text: string): readonly string[] =>
  (text.match(/(?:\\.|[^.])+/g) ?? []).map((name) => name.replace(/\\(.)/g, "$1"));

const valueSettings = {
  path: absolutePath({ isFile: true, amends: "content" }),
  key: stringList({
    required: true,
    identity: true,
    description:
      'The path to the value as a list of keys, such as `["log", "level"]`. A number selects an existing list element by its zero-based index. Missing parent objects are created.',
    check: (key) =>
      key.length === 0
        ? "must have at least one element. To manage the whole file, use a file step"
        : undefined,
  }),
  value: dynamic({
    optional: true,
    observed: true,
    oneOf: "value",
    equivalent: isDeepStrictEqual,
    description:
      'The value, which can be a string, number, boolean, list or object. The type matters, so `80` and `"80"` are different values. Integers are exact, and fractions are rounded to 64-bit floating-point numbers, which keep at least 15 significant digits. An object replaces the existing one as a whole. This setting or `secret_value` is required unless `state` is `absent`.',
  }),
  secret_value: dynamic(secretForm("value")),
  state: partPresence(),
  ...createSettings,
  ...editWriteSettings,
  secret_intact: secretIntact("secret_value"),
  on_remove: onRemove,
};

const describeKind = (format: string, notes: string): string =>
  `Manages a single value in a ${format} file. The rest of the file, including comments, is preserved byte for byte. ${notes} The import ID is \`PATH:NAME.NAME\`. Write a dot inside a name as \`\\.\`.`;

function defineValueKind(format: string, parse: DocumentParser, notes: string, example: string) {
  const part: FilePart<{ readonly key: readonly string[] }, { readonly value: Plain }> = {
    ...createValuePart(parse),
    locatedBy: ["key"],
  };
  const file = filePartHooks(part);
  return defineStep({
    name: `${format.toLowerCase()}_value`,
    description: describeKind(format, notes),
    example,
    settings: valueSettings,
    validate: ({ config }) => checkPresence(config, ["value"]),
    ...file,
    occupies: {
      ...file.occupies,
      id: { from: ["path", "key"], format: ({ settings }) => `${settings.path}:${formatKey(settings.key)}` },
    },
    import: {
      format: "PATH:KEY",
      parse({ id }) {
        const [path, key] = splitImportId(id);
        return { path, key: parseKey(key) };
      },
    },
    display: {
      title: ({ settings: { path, key } }) => `${displayKey(key)} in ${path}`,
    },
  });
}

export const jsonValueKind = defineValueKind(
  "JSON",
  parseJson,
  "Trailing commas are accepted. If a key is duplicated, its last value counts, and the other occurrences are removed when it is changed.",
  `step "log_size" {
  json_value {
    path   = "/etc/docker/daemon.json"
    key    = ["log-opts", "max-size"]
    value  = "10m"
    create = true
  }
}`,
);

const yamlPart = createValuePart(parseYaml);
const yamlFile = filePartHooks(yamlPart);

/** Formats the index of a YAML document. The first document has no prefix, because `document` is optional for it. */
const formatDocument = (document: unknown): string => (document ? `[${document}]` : "");

export const yamlValueKind = defineStep({
  name: "yaml_value",
  description: `${describeKind(
    "YAML",
    "Conn3x refuses to edit a value that is shared with other keys through an alias. An unquoted value that YAML 1.1 (PyYAML) and YAML 1.2 read differently, such as `no`, `0755`, `22:22` or a date, never equals `value`, and is rewritten so that both read the declared value. Keys keep their spelling. A value that is replaced loses its tag, such as `!secret`.",
  )} To import from a file with several documents, use \`PATH:[DOCUMENT]NAME.NAME\`.`,
  example: `step "keep_hostname" {
  yaml_value {
    path   = "/etc/cloud/cloud.cfg"
    key    = ["preserve_hostname"]
    value  = true
    create = true
  }
}`,
  settings: {
    ...valueSettings,
    document: number({
      optional: true,
      description:
        "The zero-based index of the document to edit. It is required if the file contains several documents, which are separated by `---`. Conn3x does not add documents. Selecting another document forces replacement.",
      check: wholeNumber(0),
    }),
  },
  validate: ({ config }) => checkPresence(config, ["value"]),
  ...yamlFile,
  occupies: {
    ...yamlFile.occupies,
    id: {
      from: ["path", "key", "document"],
      format: ({ settings: { path, key, document } }) =>
        `${path}:${formatDocument(document)}${formatKey(key)}`,
    },
  },
  plan: {
    ...yamlFile.plan,
    modify({ diff }) {
      // Adding `document = 0` after the file has gained a second document still selects the same value.
      if (!diff.creating && (diff.prior("document") ?? 0) !== (diff.get("document") ?? 0))
        diff.forceReplace("document");
    },
  },
  import: {
    format: "PATH:KEY or PATH:[DOCUMENT]KEY",
    parse({ id }) {
      const [path, name] = splitImportId(id);
      const [, document, key = ""] = /^(?:\[(\d+)\])?(.*)$/s.exec(name)!;
      return { path, key: parseKey(key), document: document === undefined ? undefined : Number(document) };
    },
  },
  display: {
    title: ({ settings: { path, key, document } }) =>
      `${formatDocument(document)}${displayKey(key)} in ${path}`,
  },
});

export const tomlValueKind = defineValueKind(
  "TOML",
  parseToml,
  "Specify dates and times as strings. An existing date or float keeps its TOML type when it is updated.",
  `step "log_driver" {
  toml_value {
    path   = "/etc/containers/containers.conf"
    key    = ["containers", "log_driver"]
    value  = "journald"
    create = true
  }
}`,
);
