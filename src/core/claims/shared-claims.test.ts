import { expect, test } from "vitest";
import { kinds } from "../../resources/index.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { indexDeclaredClaims } from "./shared-claims.ts";

function hostsEntry(name: string) {
  const { type, schema } = kinds.get("conn3x_hosts_entry")!;
  const planned = fromPlain({ ssh: { address: "10.0.0.1" }, id: name, name }, schemaType(schema));
  return { address: `${type}.${name}`, type: { name: type, schema }, planned };
}

test("shares the names of the other hosts_entry steps with a removed one", () => {
  const [index, removed] = [indexDeclaredClaims([hostsEntry("www")]), hostsEntry("web")];
  expect(index.listSharedKeys(removed).flat()).toContain("host name:www");
  expect(index.findHolder(removed)).toBeUndefined();
});
