/**
 * @module The messages and methods of `proto/resource.proto`, which describes each field.
 */
import {
  bool,
  bytes,
  enumeration,
  field,
  int64,
  type Message,
  type MessageOf,
  strictMessage as message,
  nested,
  optional,
  repeated,
  string,
  strings,
} from "../../platform/grpc/protobuf.ts";
import type { Method } from "../program/method.ts";

const one = <T>(number: number, type: Message<T>) =>
  field(
    number,
    nested(() => type),
  );
const many = <T>(number: number, type: Message<T>) =>
  field(
    number,
    repeated(() => type),
  );

const value = message({ json: field(1, string), unknown: field(2, strings) });
const problem = { summary: field(1, string), detail: field(2, string) };
const reportedError = message({ ...problem, hostUnsafe: field(3, bool) });
const error = one(15, reportedError);
const diagnostic = message({ ...problem, attribute: field(3, string), warning: field(4, bool) });
const attribute = message({
  name: field(1, string),
  type: field(2, string),
  description: field(3, string),
  required: field(4, bool),
  optional: field(5, bool),
  computed: field(6, bool),
  sensitive: field(7, bool),
  identity: field(8, bool),
  observed: field(9, bool),
  queried: field(10, bool),
  defaultJson: field(11, string),
  follows: field(12, strings),
  writeOnly: field(13, bool),
});
const schema = message({
  description: field(1, string),
  attributes: many(2, attribute),
  id: field(3, string),
  optionalMethods: field(4, strings),
  paths: field(5, strings),
  lock: field(6, string),
  error,
});
const found = message({
  factsJson: field(1, optional(string)),
  absent: field(2, bool),
  unreadable: field(3, optional(string)),
});
const put = message({
  path: field(1, string),
  content: field(2, bytes),
  mode: field(3, string),
  owner: field(4, string),
  group: field(5, string),
  parents: field(6, bool),
  validate: field(7, string),
});
const script = message({
  script: field(1, string),
  purpose: field(2, string),
  stdin: field(3, bytes),
  timeout: field(4, int64),
});
const operation = message({ put: one(1, put), run: one(2, script), wait: one(3, script) });
const change = message({
  path: field(1, string),
  before: one(2, value),
  after: one(3, value),
  sensitive: field(4, bool),
});
const dependency = message({ address: field(1, string), action: field(2, enumeration) });
const login = message({
  user: field(1, string),
  port: field(2, int64),
  key: field(3, string),
  byPassword: field(4, bool),
  sudo: field(5, bool),
  sudoHasPassword: field(6, bool),
});
const operations = message({ operations: many(1, operation), error });
const diagnostics = message({ diagnostics: many(1, diagnostic), error });

export type WireValue = MessageOf<typeof value>;
export type WireError = MessageOf<typeof reportedError>;
export type WireDiagnostic = MessageOf<typeof diagnostic>;
export type WireAttribute = MessageOf<typeof attribute>;
export type WireSchema = MessageOf<typeof schema>;
export type WireFound = MessageOf<typeof found>;
export type WirePut = MessageOf<typeof put>;
export type WireScript = MessageOf<typeof script>;
export type WireOperation = MessageOf<typeof operation>;

/** `Action`, by number. */
export const actions = [undefined, "none", "update", "replace"] as const;

export const optionalMethods = ["Check", "Plan", "Changed", "PlanCheck", "Import"] as const;
export type OptionalMethod = (typeof optionalMethods)[number];

const method = <Request, Response>(
  name: string,
  request: Message<Request>,
  response: Message<Response>,
): Method<Request, Response> => ({ path: `/conn3x.resource.v1.Resource/${name}`, request, response });

export const service = {
  getSchema: method("GetSchema", message({}), schema),
  query: method(
    "Query",
    message({ subjects: many(1, value), acts: field(2, bool) }),
    message({ script: field(1, string), error }),
  ),
  parse: method(
    "Parse",
    message({ subjects: many(1, value), stdout: field(2, bytes) }),
    message({ found: many(1, found), error }),
  ),
  observe: method(
    "Observe",
    message({ object: one(1, value), factsJson: field(2, string) }),
    message({ observedJson: field(1, string), foreign: field(2, bool), error }),
  ),
  operate: method(
    "Operate",
    message({
      want: one(1, value),
      found: one(2, found),
      prior: one(3, value),
      changes: many(4, change),
      dependencies: many(5, dependency),
    }),
    operations,
  ),
  remove: method("Remove", message({ prior: one(1, value), factsJson: field(2, string) }), operations),
  check: method("Check", message({ config: one(1, value) }), diagnostics),
  plan: method(
    "Plan",
    message({
      config: one(1, value),
      planned: one(2, value),
      prior: one(3, value),
      applied: one(4, value),
      theirs: field(5, strings),
    }),
    message({
      computedJson: field(1, string),
      unknown: field(2, strings),
      replace: field(3, strings),
      diagnostics: many(4, diagnostic),
      error,
    }),
  ),
  changed: method(
    "Changed",
    message({
      old: one(1, value),
      new: one(2, value),
      changes: many(3, change),
      dependencies: many(4, dependency),
      proposed: field(5, enumeration),
    }),
    message({ action: field(1, enumeration), error }),
  ),
  planCheck: method(
    "PlanCheck",
    message({
      planned: one(1, value),
      found: one(2, found),
      prior: one(3, value),
      others: field(4, bool),
      login: one(5, login),
      providedJson: field(6, string),
    }),
    diagnostics,
  ),
  import: method(
    "Import",
    message({ id: field(1, string) }),
    message({ settingsJson: field(1, string), error }),
  ),
};
