import { expect, test } from "vitest";
import { getRoute } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import { ownObject } from "../../model/created-keys.ts";
import type { RealNames } from "../../resources/framework/fact-query.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import { kinds } from "../../resources/index.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { nullValue } from "../../values/value.ts";
import { createPlannedChanges } from "../plan/planned-changes.ts";
import type { ProviderContext } from "../provider-context.ts";
import { createCanonicalNames } from "../read/canonical-names.ts";
import { noPrivateData } from "../stored/private-data.ts";
import { isWrittenByAnother, leavesPriorObject } from "./get-ownership.ts";
import { getOwners, listClaimsOnHost, recordGone, recordInstance } from "./step-scope.ts";

/** Returns a new run that has applied an object with the revision `new`. */
function afterWriting(name: string, settings: PlainObject, names: RealNames = { "/var/run/a": "/run/a" }) {
  const kind = kinds.get(`conn3x_${name}`) as StepKind;
  const context = {
    plannedChanges: createPlannedChanges(),
    names: createCanonicalNames(),
  } as ProviderContext;
  const session = { login: { host: "h", port: 22 } } as Session;
  const scope = { context, session, kind };
  const build = (more?: PlainObject) => {
    const object = { ...settings, revision: "old", ...more };
    return fromPlain({ ...object, id: formatId(kind, object) }, schemaType(kind.schema));
  };
  const planned = build({ revision: "new" });
  const data = { ...noPrivateData, created: [ownObject] };
  recordInstance(scope, { prior: nullValue(planned.type), planned, data, stage: "applied" });
  context.names.record(getRoute(session), names);
  return { scope, build };
}

test.each<[string, PlainObject, PlainObject, boolean]>([
  ["file", { path: "/a" }, {}, true],
  ["file", { path: "/a" }, { revision: "new" }, false],
  ["file", { path: "/a" }, { path: "/b" }, false],
  ["file", { path: "/run/a" }, { path: "/var/run/a" }, true],
  ["line", { path: "/run/a", regexp: "^a", line: "a" }, { path: "/var/run/a" }, true],
  ["command", { run: "true" }, {}, false],
])(
  "after a %s with %j was applied, another instance wrote the one with %j: %s",
  (kind, settings, edit, isWritten) => {
    const { scope, build } = afterWriting(kind, settings);
    expect(isWrittenByAnother(scope, build(edit))).toBe(isWritten);
  },
);

test("forgets that an object was written once it is deleted", () => {
  const { scope, build } = afterWriting("file", { path: "/a" });
  recordGone(scope, build({ revision: "new" }), noPrivateData, "deleted");
  expect(isWrittenByAnother(scope, build())).toBe(false);
});

test.each([
  ["one", true],
  ["two", false],
])(
  "after a grant was created on server one, the grant on server %s counts as created: %s",
  (server, isCreated) => {
    const id = "app on database shop";
    const { scope, build } = afterWriting(
      "postgresql_grant",
      { role: "app", database: "shop", on: "database", privileges: ["CONNECT"] },
      { [id]: `${id} on server one`, [`${id} at localhost:5433`]: `${id} on server ${server}` },
    );
    const claims = listClaimsOnHost(scope, build({ login_port: 5433 }));
    expect(getOwners(scope).created.hasObject(claims)).toBe(isCreated);
  },
);

const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGV4YW1wbGUgZXhhbXBsZSBleGFtcGxlIGV4YW1wbGU";

test.each<[string, boolean, PlainObject, PlainObject]>([
  ["line", true, { path: "/a", regexp: null, line: "a" }, { line: "b" }],
  ["authorized_key", false, { user: "kim", path: null, key: `${key}h\n${key}i` }, { key: `${key}h` }],
])("an update of %s that hands over all it drops leaves its object: %s", (name, leaves, settings, edit) => {
  const { scope, build } = afterWriting(name, settings);
  expect(leavesPriorObject(scope.kind, { kept: [ownObject], prior: build(), planned: build(edit) })).toBe(
    leaves,
  );
});
