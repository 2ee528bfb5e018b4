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
  filePartHooks,
  type MaybeUnknown,
  type Occupies,
  occupiesFilePart,
  onRemove,
  partPresence,
  splitImportId,
  stringList,
  writeSettings,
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

const valueSettings = (occupies: Occupies<"key" | "value" | "state" | "follow">) => ({
  path: absolutePath(occupies),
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
    equivalent: isDeepStrictEqual,
    description:
      'The value, which can be a string, number, boolean, list or object. The type matters, so `80` and `"80"` are different values. An object replaces the existing object as a whole, which removes any other keys from it. This setting is required unless `state` is `absent`.',
  }),
  state: partPresence(),
  ...createSettings,
  ...writeSettings,
  on_remove: onRemove,
});

function defineValueKind(format: string, parse: DocumentParser, notes: string, example: string) {
  const part = createValuePart(parse);
  const file = filePartHooks(part);
  return defineStep({
    name: `${format.toLowerCase()}_value`,
    description: `Manages a single value in a ${format} file. The rest of the file, including comments, is preserved byte for byte. ${notes} The import ID is \`PATH:NAME.NAME\`. Write a dot inside a name as \`\\.\`.`,
    example,
    settings: valueSettings(occupiesFilePart(part)),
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
  "Trailing commas are accepted.",
  `step "log_size" {
  json_value {
    path   = "/etc/docker/daemon.json"
    key    = ["log-opts", "max-size"]
    value  = "10m"
    create = true
  }
}`,
);

export const yamlValueKind = defineValueKind(
  "YAML",
  parseYaml,
  "The file must contain a single document. Conn3x refuses to edit a value that is shared with other keys through an alias. The file is parsed as YAML 1.2, so an existing unquoted `no` or `on` is a string.",
  `step "keep_hostname" {
  yaml_value {
    path   = "/etc/cloud/cloud.cfg"
    key    = ["preserve_hostname"]
    value  = true
    create = true
  }
}`,
);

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
