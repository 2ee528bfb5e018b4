/**
 * @module A fake provider for engine tests, which keeps the files of its hosts in memory.
 *
 * It has two resource types. `test_file` manages a file on a host. `test_action` runs when it is created, is replaced
 * when its `triggers` change, and has no object on the host.
 */

import { applyWithRetries } from "../../core/apply/retries.ts";
import { hasUndeclaredSecrets } from "../../core/hosts/undeclared-secrets.ts";
import type {
  ApplyRequest,
  ApplyResponse,
  PlanRequest,
  PlanResponse,
  Provider,
} from "../../core/provider.ts";
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { ChangeReasonKind, Decision } from "../../revision/plan-decision.ts";
import { fromJson, parseJson } from "../../values/json/json.ts";
import { isWhollyKnown } from "../../values/nested-values.ts";
import type { Path } from "../../values/path.ts";
import {
  type BlockSchema,
  dynamic,
  type ResourceSchema,
  schemaType,
  string,
} from "../../values/schema/schema.ts";
import { stringType } from "../../values/type.ts";
import {
  isNull,
  isUnknown,
  nullValue,
  objectValue,
  stringValue,
  unknownValue,
  type Value,
} from "../../values/value.ts";
import { valuesEqual } from "../../values/value-equality.ts";

const ssh: BlockSchema = {
  description: "Login.",
  attributes: { address: string({ optional: true, description: "Address." }) },
  blocks: {},
};

const file: ResourceSchema = {
  version: 0,
  description: "A file.",
  attributes: {
    path: string({ required: true, identity: true, description: "Path." }),
    content: string({ optional: true, observed: true, description: "Content." }),
    secret: string({ optional: true, sensitive: true, description: "Sensitive content." }),
    id: string({ computed: true, description: "The path." }),
    sha: string({ computed: true, observed: true, follows: ["content"], description: "Of the content." }),
    revision: string({ computed: true, description: "Revision." }),
  },
  blocks: { ssh },
};

const action: ResourceSchema = {
  version: 0,
  description: "An action.",
  attributes: {
    name: string({ required: true, description: "Name." }),
    triggers: dynamic({ optional: true, description: "Runs again when they change." }),
    revision: string({ computed: true, description: "Revision." }),
  },
  blocks: { ssh },
};

export const fakeSchemas = new Map([
  ["test_file", file],
  ["test_action", action],
]);

export interface FakeHosts {
  /** The file contents, keyed by `ADDRESS:PATH`. */
  readonly files: Map<string, string>;
  /** The addresses of the unreachable hosts. */
  readonly down: Set<string>;
  /**
   * The applies that should fail, keyed by `ADDRESS:PATH` or `ADDRESS:NAME`. With `partly`, the file is written and
   * returned along with the error.
   */
  readonly failing: Map<string, "wholly" | "partly">;
  /** The operations performed so far, in order: `write`, `remove`, `run` or `forget`. */
  readonly log: string[];
  /** Called before each apply. */
  beforeApply: (target: string) => void | Promise<void>;
  /** The login addresses of the read requests so far. */
  readonly logins: (string | undefined)[];
  /** The applies that were flagged as sensitive and must not quote host output, as `ADDRESS:PATH` or `ADDRESS:NAME`. */
  readonly sensitiveApplies: Set<string>;
  /** The private data that each plan request for a create contained, keyed by path. */
  readonly priorPrivate: Map<string, string>;
  /** The number of revisions generated so far. */
  revisionCount: number;
}

export const fakeHosts = (): FakeHosts => ({
  files: new Map(),
  down: new Set(),
  failing: new Map(),
  log: [],
  beforeApply: () => undefined,
  logins: [],
  sensitiveApplies: new Set(),
  priorPrivate: new Map(),
  revisionCount: 0,
});

type Fields = ReadonlyMap<string, Value>;

const fields = (object: Value): Fields => object.data as Fields;
const text = (object: Value, name: string): string => String(fields(object).get(name)?.data ?? "");
const getHostAddress = (object: Value): string => {
  const block = fields(object).get("ssh");
  return block === undefined || isNull(block) ? "here" : text(block, "address");
};
const emptyPrivate = new Uint8Array();

export function fakeProvider(hosts: FakeHosts): Provider {
  const nextRevision = (): Value => stringValue(`r${++hosts.revisionCount}`);
  const provider: Provider = {
    schema: {
      provider: { description: "", attributes: {}, blocks: {} },
      resources: fakeSchemas,
      dataSources: new Map(),
    },
    validateDataConfig: () => [],
    readData: async ({ config }) => ({ state: config, diagnostics: [] }),
    maskInMessages: () => {},
    validateProviderConfig: () => [],
    configure: () => [],
    validateResourceConfig: (_type, config) => validatePath(config),
    upgradeState(type, _version, json) {
      const read = fromJson(parseJson(json), schemaType(fakeSchemas.get(type)!));
      return "value" in read
        ? { value: objectValue(fields(read.value)), diagnostics: [] }
        : { diagnostics: [errorDiagnostic("invalid-stored-object", "Bad object", read.error)] };
    },
    async readResource({ type, current, login, private: privateData }) {
      hosts.logins.push(login === undefined ? undefined : text(login, "address"));
      if (type === "test_action") return { state: current, private: privateData, diagnostics: [] };
      const host = (login && text(login, "address")) || getHostAddress(current);
      if (hosts.down.has(host)) {
        const diagnostics = [
          warningDiagnostic("host-unreachable", "Host is unreachable", `${host} is down.`),
        ];
        return { state: current, private: privateData, diagnostics, unread: true };
      }
      const content = hosts.files.get(`${host}:${text(current, "path")}`);
      if (content === undefined)
        return { state: nullValue(current.type), private: emptyPrivate, diagnostics: [] };
      if (content === text(current, "content"))
        return { state: current, private: privateData, diagnostics: [] };
      return {
        state: withFields(current, { content: stringValue(content), sha: fakeHash(content) }),
        private: privateData,
        diagnostics: [],
      };
    },
    async planResource(request) {
      const decided = plan(request);
      const isDown = !isNull(request.config) && hosts.down.has(getHostAddress(request.config));
      const response = isDown ? { ...decided, unseen: true } : decided;
      if (!isNull(request.prior)) return response;
      const path = text(request.config, "path");
      hosts.priorPrivate.set(path, Buffer.from(request.priorPrivate).toString());
      return { ...response, private: Buffer.from(`plan of ${path}`) };
    },
    findExistingObject: async () => ({}),
    async applyResource(request) {
      const object = isNull(request.planned) ? request.prior : request.planned;
      const target = `${getHostAddress(object)}:${text(object, request.type === "test_file" ? "path" : "name")}`;
      if (hasUndeclaredSecrets(fakeSchemas.get(request.type)!, request)) hosts.sensitiveApplies.add(target);
      await hosts.beforeApply(target);
      return request.type === "test_file"
        ? applyFile(hosts, request, target, nextRevision)
        : applyAction(hosts, request, target, nextRevision);
    },
    async importResource(type, id) {
      const [host = "", path = ""] = id.split(":");
      const content = hosts.files.get(id);
      if (content === undefined)
        return {
          imported: [],
          diagnostics: [
            errorDiagnostic("import-object-not-found", "Nothing to import", `There is no ${id}.`),
          ],
        };
      const block = objectValue({ address: stringValue(host) });
      const state = objectValue({
        path: stringValue(path),
        content: stringValue(content),
        secret: nullValue(stringType),
        id: stringValue(path),
        sha: fakeHash(content),
        revision: nextRevision(),
        ssh: block,
      });
      return { imported: [{ type, state, private: Buffer.from("imported") }], diagnostics: [] };
    },
    stop: () => undefined,
    close: async () => undefined,
  };
  const { signal } = new AbortController();
  return { ...provider, applyResource: (request) => applyWithRetries(provider, signal, request) };
}

function validatePath(config: Value): readonly Diagnostic[] {
  const path = fields(config).get("path");
  if (typeof path?.data !== "string" || path.data.startsWith("/")) return [];
  return [
    errorDiagnostic("relative-path", "Path is not absolute", "It must start with a slash.", {
      attribute: [{ attribute: "path" }],
    }),
  ];
}

const fakeHash = (content: string): Value => stringValue(`sha(${content})`);

const withFields = (object: Value, changes: Record<string, Value>): Value =>
  objectValue(new Map([...fields(object), ...Object.entries(changes)]));

const decision = (action: Decision["action"], kind?: ChangeReasonKind): Decision => ({
  action,
  reasons: kind === undefined ? [] : [{ kind }],
  edits: [],
  drift: [],
  requiresReplace: [],
});

function plan({ type, prior, config, unsettled = false }: PlanRequest): PlanResponse {
  const response = (
    planned: Value,
    decided: Decision,
    requiresReplace: readonly Path[] = [],
  ): PlanResponse => ({
    planned,
    decision: decided,
    requiresReplace,
    private: emptyPrivate,
    diagnostics: [],
  });
  if (isNull(config)) return response(config, decision("delete", "removed"));
  const unknownRevision = unknownValue(stringType);
  const content = fields(config).get("content");
  const computed: Record<string, Value> =
    content === undefined
      ? {}
      : {
          id: fields(config).get("path")!,
          sha: isUnknown(content) ? unknownValue(stringType) : fakeHash(text(config, "content")),
        };
  const wanted = withFields(config, computed);
  if (isNull(prior))
    return response(withFields(wanted, { revision: unknownRevision }), decision("create", "create"));
  const withPriorRevision = withFields(wanted, { revision: fields(prior).get("revision")! });
  if (valuesEqual(withPriorRevision, prior) && !unsettled) return response(prior, decision("none"));
  if (type === "test_action") {
    if (valuesEqual(fields(config).get("triggers")!, fields(prior).get("triggers")!))
      return response(withPriorRevision, decision("update", "config"));
    return response(withFields(wanted, { revision: unknownRevision }), decision("replace", "triggers"), [
      [{ attribute: "triggers" }],
    ]);
  }
  const updated = withFields(wanted, { revision: unknownRevision });
  if (text(config, "path") === text(prior, "path"))
    return response(
      updated,
      decision("update", valuesEqual(withPriorRevision, prior) ? "last_apply_failed" : "config"),
    );
  return response(updated, decision("replace", "identity"), [[{ attribute: "path" }]]);
}

const successfulApply = (state: Value): ApplyResponse => ({
  state,
  private: new Uint8Array([7]),
  diagnostics: [],
});
const failedApply = (state: Value, target: string): ApplyResponse => ({
  state,
  private: emptyPrivate,
  diagnostics: [errorDiagnostic("test-failure", "It failed", `${target} failed.`)],
});

/** Returns the planned object, with a new revision if the planned revision is unknown. */
const withRevision = (planned: Value, nextRevision: () => Value): Value =>
  isUnknown(fields(planned).get("revision")!) ? withFields(planned, { revision: nextRevision() }) : planned;

function applyFile(
  hosts: FakeHosts,
  { prior, planned }: ApplyRequest,
  target: string,
  nextRevision: () => Value,
): ApplyResponse {
  if (hosts.down.has(target.split(":")[0]!)) {
    const diagnostics = [errorDiagnostic("host-unreachable", "Host is unreachable", `${target} is down.`)];
    return { ...failedApply(prior, target), diagnostics };
  }
  const failing = hosts.failing.get(target);
  if (failing === "wholly") return failedApply(prior, target);
  if (isNull(planned)) {
    hosts.log.push(`remove ${target}`);
    hosts.files.delete(target);
    return successfulApply(planned);
  }
  if (!isWhollyKnown(fields(planned).get("content")!)) throw new Error("unknown content was to be applied");
  hosts.log.push(`write ${target}`);
  hosts.files.set(target, text(planned, "content"));
  const state = withRevision(planned, nextRevision);
  return failing === "partly" ? failedApply(state, target) : successfulApply(state);
}

function applyAction(
  hosts: FakeHosts,
  { prior, planned }: ApplyRequest,
  target: string,
  nextRevision: () => Value,
): ApplyResponse {
  if (isNull(planned)) {
    hosts.log.push(`forget ${target}`);
    return successfulApply(planned);
  }
  if (isNull(prior)) {
    if (hosts.failing.has(target)) return failedApply(prior, target);
    hosts.log.push(`run ${target}`);
  }
  return successfulApply(withRevision(planned, nextRevision));
}
