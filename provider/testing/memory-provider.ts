/**
 * @module A fake provider that uses a JSON file as its host, for testing the protocol layer without SSH. It follows the
 * engine's rules for providers, except that certain values of the `text` setting trigger failures.
 */
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import type { PlanRequest, PlanResponse, Provider, ReadRequest } from "../../src/core/provider.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../src/diagnostics/diagnostic.ts";
import type { InstancePlanAction } from "../../src/revision/plan-decision.ts";
import { fromJson, jsonText, parseJson, toJson } from "../../src/values/json/json.ts";
import { at } from "../../src/values/path.ts";
import {
  dynamic,
  number,
  type ResourceSchema,
  schemaType,
  string,
  stringList,
  stringMap,
} from "../../src/values/schema/schema.ts";
import { numberType, stringType, type Type } from "../../src/values/type.ts";
import {
  isNull,
  isUnknown,
  nullValue,
  numberValue,
  objectValue,
  stringValue,
  unknownValue,
  type Value,
} from "../../src/values/value.ts";
import { valuesEqual } from "../../src/values/value-equality.ts";

const note: ResourceSchema = {
  version: 1,
  description: "A note on the host.",
  attributes: {
    name: string({ required: true, identity: true, description: "Its name." }),
    text: string({
      optional: true,
      description: "The content of the note. Certain values trigger failures.",
    }),
    secret: string({ optional: true, sensitive: true, description: "Not shown." }),
    weight: number({ optional: true, description: "Any number." }),
    lines: stringList({ optional: true, description: "More of it." }),
    labels: stringMap({ optional: true, description: "Labels." }),
    triggers: dynamic({ optional: true, description: "Anything." }),
    length: number({ computed: true, description: "Characters of the text." }),
    revision: string({ computed: true, description: "New after every change." }),
  },
  blocks: {
    place: {
      description: "Where it hangs.",
      attributes: {
        wall: string({ required: true, description: "Which wall." }),
        height: number({ optional: true, description: "In centimetres." }),
      },
      blocks: {},
    },
  },
};
const noteType = schemaType(note);
const typeName = "conn3x_note";
const decision = (action: InstancePlanAction) => ({
  action,
  reasons: [],
  edits: [],
  drift: [],
  requiresReplace: [],
});
const bytes = (text: string): Uint8Array => Buffer.from(text);
const attribute = (object: Value, name: string): Value => {
  const found = (object.data as ReadonlyMap<string, Value>).get(name);
  if (found === undefined) throw new TypeError(`there is no attribute ${name}`);
  return found;
};
const withAttributes = (object: Value, changes: Readonly<Record<string, Value>>): Value =>
  objectValue(new Map([...(object.data as ReadonlyMap<string, Value>), ...Object.entries(changes)]));
const getString = (object: Value, name: string): string | undefined => {
  const { data } = attribute(object, name);
  return typeof data === "string" ? data : undefined;
};

/**
 * Creates the fake provider.
 *
 * @param hostFile the path of the JSON file that stores the notes by name. It is created on the first write.
 */
export function createMemoryProvider(hostFile: string): Provider {
  const load = (): Record<string, string> => {
    try {
      return JSON.parse(readFileSync(hostFile, "utf8")) as Record<string, string>;
    } catch {
      return {};
    }
  };
  const store = (name: string, object: Value | undefined): void => {
    const { [name]: _, ...others } = load();
    const all = object === undefined ? others : { ...others, [name]: jsonText(toJson(object, noteType)) };
    writeFileSync(hostFile, JSON.stringify(all));
  };
  const stored = (name: string): Value | undefined => {
    const json = load()[name];
    if (json === undefined) return undefined;
    const read = fromJson(parseJson(json), noteType);
    return "value" in read ? read.value : undefined;
  };
  let prefix = "";
  let stopped = false;

  return {
    validateDataConfig: () => [],
    readData: async ({ config }) => ({ state: config, diagnostics: [] }),
    schema: {
      dataSources: new Map(),
      provider: {
        description: "Notes.",
        attributes: { prefix: string({ optional: true, description: "Put before every text on the host." }) },
        blocks: {},
      },
      resources: new Map([[typeName, note]]),
    },
    maskInMessages: () => {},
    validateProviderConfig: (config) =>
      getString(config, "prefix") === "bad"
        ? [errorDiagnostic("invalid-prefix", "Bad prefix", "It is bad.", { attribute: at("prefix") })]
        : [],
    configure: (config) => {
      prefix = getString(config, "prefix") ?? "";
      return [];
    },
    validateResourceConfig: (_, config) => validateNote(config),
    upgradeState: (_, version, json) => {
      const read = fromJson(parseJson(json), noteType);
      if ("error" in read)
        return { diagnostics: [errorDiagnostic("invalid-stored-object", "Unreadable state", read.error)] };
      const diagnostics =
        version === 1
          ? []
          : [errorDiagnostic("unknown-schema-version", "Unknown version", `It is ${version}.`)];
      return { value: read.value, diagnostics };
    },
    readResource: async ({ current, private: privateData }: ReadRequest) => {
      const found = stored(getString(current, "name") ?? "");
      // The private data counts reads, so tests can check that it reaches the plan of the same run.
      const reads = Number(Buffer.from(privateData).toString() || "0") + 1;
      return { state: found ?? nullValue(noteType), private: bytes(String(reads)), diagnostics: [] };
    },
    planResource: async (request) => planNote(request),
    findExistingObject: async () => ({}),
    applyResource: async ({ prior, planned }) => {
      if (isNull(planned)) {
        if (getString(prior, "text") === "stays whatever happens") throw new RangeError("asked to");
        store(getString(prior, "name") ?? "", undefined);
        return { state: nullValue(noteType), private: bytes(""), diagnostics: [] };
      }
      const text = getString(planned, "text") ?? "";
      if (text === "throw in apply") throw new RangeError("asked to");
      if (text === "throw outside of a call") {
        setTimeout(() => {
          throw new RangeError("nobody catches this");
        }, 10);
        return new Promise(() => undefined);
      }
      if (text === "wait for the stop") {
        writeFileSync(`${hostFile}.waiting`, "");
        while (!stopped) await new Promise((resolve) => setTimeout(resolve, 20));
        return failedApply("interrupted", "Stopped", "The user asked to stop.", nullValue(noteType));
      }
      const applied = withAttributes(planned, {
        length: numberValue(text.length + prefix.length),
        revision: isUnknown(attribute(planned, "revision"))
          ? stringValue(randomBytes(8).toString("hex"))
          : attribute(planned, "revision"),
      });
      store(getString(applied, "name") ?? "", applied);
      if (text === "fail half-way")
        return failedApply("partial-failure", "Half of it", "The rest failed.", applied);
      return { state: applied, private: bytes("applied"), diagnostics: [] };
    },
    importResource: async (type, id) => {
      const found = stored(id);
      if (found === undefined)
        return {
          imported: [],
          diagnostics: [errorDiagnostic("import-object-not-found", "No such note", id)],
        };
      return { imported: [{ type, state: found, private: bytes("imported") }], diagnostics: [] };
    },
    stop: () => {
      stopped = true;
    },
    close: async () => undefined,
  };
}

function failedApply(code: string, summary: string, detail: string, state: Value) {
  return { state, private: bytes("partial"), diagnostics: [errorDiagnostic(code, summary, detail)] };
}

function validateNote(config: Value): readonly Diagnostic[] {
  const text = getString(config, "text");
  if (text === "throw in validate") throw new TypeError("asked to");
  if (text === "invalid")
    return [errorDiagnostic("invalid-text", "Invalid text", "It says so.", { attribute: at("text") })];
  if (text === "odd")
    return [warningDiagnostic("unusual-text", "Odd text", "It says so.", { attribute: at("text") })];
  return [];
}

async function planNote({ prior, config, priorPrivate }: PlanRequest): Promise<PlanResponse> {
  if (isNull(config)) {
    return {
      planned: config,
      requiresReplace: [],
      private: priorPrivate,
      diagnostics: [],
      decision: decision("delete"),
    };
  }
  if (getString(config, "text") === "throw in plan") throw new RangeError("asked to");
  const computed = (name: string, type: Type): Value =>
    same ? attribute(prior, name) : unknownValue(type, { notNull: true });
  const same =
    !isNull(prior) &&
    [...(config.data as ReadonlyMap<string, Value>)].every(
      ([name, value]) =>
        name === "length" || name === "revision" || valuesEqual(value, attribute(prior, name)),
    );
  const planned = withAttributes(config, {
    length: computed("length", numberType),
    revision: computed("revision", stringType),
  });
  const renamed = !isNull(prior) && !valuesEqual(attribute(prior, "name"), attribute(config, "name"));
  return {
    planned,
    requiresReplace: renamed ? [at("name")] : [],
    private: priorPrivate,
    diagnostics:
      getString(config, "text") === "odd"
        ? [warningDiagnostic("unusual-plan", "Odd plan", "It is odd.")]
        : [],
    decision: decision(same ? "none" : renamed ? "replace" : isNull(prior) ? "create" : "update"),
  };
}
