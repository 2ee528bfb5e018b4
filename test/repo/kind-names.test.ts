/**
 * Checks that the general layers name no particular kind and no setting of one. Such logic belongs in the kind's family
 * or in the framework, or follows from the schema.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { networkRollbackSettings } from "../../src/resources/framework/network-services.ts";
import { buildHostResourceSchema } from "../../src/resources/framework/settings.ts";
import { isFromPlugin, kinds } from "../../src/resources/index.ts";

const root = join(import.meta.dirname, "../..");

const generalLayers = /^(src\/(core|model|engine|values)|provider)\//;

/** A plug-in must not be able to change these rules, so they cannot be properties of the kinds. */
const safeguardLists = ["src/core/guards/kind-safeguards.ts", "src/core/guards/repair-risk.ts"];

/** This code reads the settings of backends, logins, hosts and secrets, some of which have the names of a kind's settings. */
const readsOtherSettings =
  /^src\/(engine\/(state|encryption|history|evaluate)\/|engine\/plan\/read-remote-state|core\/ephemeral\/)/;

/** The settings of all steps, and those that the framework declares for handlers, reads, credentials and delivered files. */
const commonSettings = new Set([
  ...Object.keys(buildHostResourceSchema("", {}).attributes),
  ..."on_remove triggers known_in_plan outdated credentials ignore_secret_changes later_edits".split(" "),
  // The framework declares them for every kind that can load the network's configuration.
  ...Object.keys(networkRollbackSettings),
  // The compiler sets it for every kind that declares it.
  "loop_lock",
  // A handler's check and the language's `check` block have the name of a setting of `ansible`.
  "check",
]);

/** `facts` and the handlers are built-in roles. */
const steps = [...kinds.values()].filter(
  (kind) => kind.role === "step" && kind.name !== "facts" && !isFromPlugin(kind),
);
const settings = [...new Set(steps.flatMap(({ schema }) => Object.keys(schema.attributes)))].filter(
  (name) => !commonSettings.has(name),
);
const anyOf = (names: readonly string[]): string => `(?:${names.join("|")})`;
const kindName = anyOf(steps.map(({ name }) => name));

const kindPatterns = [
  // A message may give an address such as `conn3x_file.motd` as an example.
  String.raw`\bconn3x_${kindName}\b(?!\.)`,
  String.raw`\b[kK]ind[?!]?\.name [!=]== "${kindName}"`,
];

/** Most settings are ordinary words, so they count only where the code reads them from an object. */
const settingPatterns = [
  String.raw`\b(?:get|ignored\.has|at|isSet|\w*[sS]etting)\((?:[\w.]+, )?"${anyOf(settings)}"`,
  String.raw`\[(?:"${anyOf(settings)}"(?:, )?){3,}\]`,
  // A `Value` has the members `type` and `data`, and a map has `size`.
  String.raw`\b(?:desired|planned|prior|settings|object|attributes)[?!]?\.(?!(?:type|data|size)\b)${anyOf(settings)}\b(?!\()`,
  String.raw`[".]${anyOf(settings.filter((name) => name.includes("_")))}\b`,
];

/** Returns the places in a source text, apart from its comments, that match one of the patterns. */
const findNames = (text: string, patterns = [...kindPatterns, ...settingPatterns]): readonly string[] =>
  text.replace(/^ *\/\*[\s\S]*?\*\/|(?:^| )\/\/ .*/gm, "").match(new RegExp(patterns.join("|"), "g")) ?? [];

test.each([
  ['type === "conn3x_link"', 1],
  ['kind.name !== "command"', 1],
  ['fields.get("purge")', 1],
  ['knownSetting(object, "mode")', 1],
  ['desired.state === "absent"', 1],
  ['["only_if"]', 1],
  ['["mode", "owner", "group"]', 1],
  ['fields.get("when") ?? desired.on_remove', 0],
  ['found.state === "absent"', 0],
  ["/** conn3x_link */ run(); // desired.mode", 0],
])("finds in %s %i names", (code, count) => {
  expect(findNames(code)).toHaveLength(count);
});

test("the general layers name no particular kind or setting", () => {
  const found = ["src", "provider"]
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: "utf8" }).map((name) =>
        join(folder, name),
      ),
    )
    .filter((file) => generalLayers.test(file) && /^[^.]+\.ts$/.test(file) && !file.includes("/testing/"))
    .filter((file) => !safeguardLists.includes(file))
    .flatMap((file) => {
      const text = readFileSync(join(root, file), "utf8");
      const names = readsOtherSettings.test(file) ? findNames(text, kindPatterns) : findNames(text);
      return names.length === 0 ? [] : [`${file}: ${[...new Set(names)].join(" ")}`];
    });
  expect(found).toEqual([]);
});
