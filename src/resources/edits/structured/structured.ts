/**
 * @module `conn3x_json_value`, `conn3x_yaml_value` and `conn3x_toml_value`: one value of a structured file.
 *
 * Elsewhere such a file is loaded, merged and dumped (Salt's `file.serialize`, Ansible's `from_yaml | combine | to_yaml`).
 * Faults of that which these kinds avoid: comments, order and indentation lost; large integers rounded and `1.0` turned into
 * `1`; `no` and `0755` changing their type; keys with dots that cannot be named; a file with a syntax error overwritten.
 *
 * Reported in saltstack/salt#61497.
 */
import { isDeepStrictEqual } from "node:util";
import type { Plain } from "../../../values/plain.ts";
import { dynamic, stringList } from "../../../values/schema/schema.ts";
import type { StepKind } from "../../framework/kind.ts";
import { absolutePath } from "../../framework/paths/settings.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import { hostResource, onRemove, presence } from "../../framework/settings.ts";
import { createSettings, writeSettings } from "../../framework/text/edit-settings.ts";
import {
  checkPresence,
  type FilePart,
  fileOfPart,
  filePart,
  splitImportId,
} from "../../framework/text/file-part.ts";
import type { TextFile } from "../../framework/text/text-file.ts";
import { valuePart } from "./edit.ts";
import type { Parse } from "./format.ts";
import { parseJson } from "./json.ts";
import { parseToml } from "./toml.ts";
import { parseYaml } from "./yaml.ts";

/** `a.b`, with a backslash before a dot that is part of a name. */
const formatKey = (key: Plain | undefined): string =>
  Array.isArray(key) ? key.map((name) => String(name).replace(/[.\\]/g, "\\$&")).join(".") : String(key);

const parseKey = (text: string): readonly string[] =>
  (text.match(/(?:\\.|[^.])+/g) ?? []).map((name) => name.replace(/\\(.)/g, "$1"));

const schemaOf = (format: string, notes: string, part: FilePart) =>
  hostResource(
    `One value of a ${format} file. Everything around it keeps its bytes, comments included. ${notes} Imported as \`PATH:NAME.NAME\`, with \`\\.\` for a dot in a name.`,
    {
      path: absolutePath(fileOfPart(part)),
      key: stringList({
        required: true,
        identity: true,
        describe:
          'The names that lead to the value: `["log", "level"]`. A number selects an existing element of a list, from 0. Missing objects are added.',
        check: (key) =>
          key.length === 0 ? "must have at least one name: a whole file is a file step" : undefined,
      }),
      value: dynamic({
        optional: true,
        observed: true,
        equivalent: isDeepStrictEqual,
        describe:
          'A string, number, boolean, list or object: `80` and `"80"` differ. An object is set as a whole, so that other members of it are removed. Needed unless `state` is `absent`.',
      }),
      state: presence(),
      ...createSettings,
      ...writeSettings,
      on_remove: onRemove,
    },
  );

function valueKind(
  format: string,
  parse: Parse,
  notes: string,
  example: string,
): StepKind<TextFile, PathSubject> {
  const name = `${format.toLowerCase()}_value`;
  const part = valuePart(parse);
  return {
    role: "step",
    name,
    type: `conn3x_${name}`,
    example,
    schema: schemaOf(format, notes, part),
    id: { from: ["path", "key"], of: ({ path, key }) => `${path}:${formatKey(key)}` },
    title: ({ path, key }) => `${formatKey(key)} in ${path}`,
    importForm: "PATH:KEY",
    imported(identity) {
      const [path, key] = splitImportId(identity);
      return { path, key: parseKey(key) };
    },
    check: (config) => checkPresence(config, ["value"]),
    ...filePart(part),
  };
}

export const jsonValueKind = valueKind(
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

export const yamlValueKind = valueKind(
  "YAML",
  parseYaml,
  "The file must have one document. A value that aliases share with other keys is refused. It is read as YAML 1.2: a `no` or `on` without quotes that the file has already counts as a string.",
  `step "keep_hostname" {
  yaml_value {
    path   = "/etc/cloud/cloud.cfg"
    key    = ["preserve_hostname"]
    value  = true
    create = true
  }
}`,
);

export const tomlValueKind = valueKind(
  "TOML",
  parseToml,
  "Dates and times are given as strings; what is a date or a float in the file stays one.",
  `step "log_driver" {
  toml_value {
    path   = "/etc/containers/containers.conf"
    key    = ["containers", "log_driver"]
    value  = "journald"
    create = true
  }
}`,
);
