import { expect, test } from "vitest";
import { nullValue, objectValue, stringValue, tupleValue } from "../../values/value.ts";
import { createForgottenHostCheck, moduleForgetsMarker } from "./forgotten-hosts.ts";

const strings = (entries: Readonly<Record<string, string>>) =>
  objectValue(Object.fromEntries(Object.entries(entries).map(([name, text]) => [name, stringValue(text)])));

test.for([
  [{ address: "10.0.0.1", login: "web/web1" }, true, "no"],
  [{ address: "10.0.0.2", login: "web/web2" }, false, "yes"],
  // The host stays in another circuit.
  [{ address: "10.0.0.5", login: "web/db1" }, true, "yes"],
  // The circuit does not set on_host_removed.
  [{ address: "10.0.0.6", login: "db/db2" }, true, "no"],
  // These instances were last applied without the setting.
  [{ address: "10.0.0.2" }, true, "yes"],
  [{ address: "10.0.0.5" }, true, "no"],
  [{ address: "10.0.0.2" }, false, "no"],
] as const)(
  "for the login %j, with all resources in circuits %s, returns %s",
  ([ssh, isCovered, expected]) => {
    const inventory = objectValue({
      web: strings({ web1: "10.0.0.1" }),
      db: strings({ db1: "10.0.0.5" }),
      ...(isCovered && { "*": strings({}) }),
    });
    expect(createForgottenHostCheck(inventory, tupleValue([stringValue("web")]))(strings(ssh))).toBe(
      expected,
    );
  },
);

test.for([
  [{ login: "web/web1" }, "no"],
  [{ login: "web/web2" }, "yes"],
  [{ login: "db/db1" }, "unlisted"],
  [{ login: moduleForgetsMarker }, "unlisted"],
  [{ address: "10.0.0.5" }, "unnamed"],
] as const)("for the login %j and hosts from resources, returns %s", ([ssh, expected]) => {
  const web = objectValue({ web1: nullValue(stringValue("").type) });
  const hosts = objectValue({ web, db: nullValue(web.type), "*": strings({}) });
  const check = createForgottenHostCheck(hosts, tupleValue([stringValue("web"), stringValue("db")]));
  expect(check(strings(ssh))).toBe(expected);
});
