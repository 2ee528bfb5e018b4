import { expect, test } from "vitest";
import type { ApplyRequest, Provider } from "../../../core/index.ts";
import { markPaths } from "../../../values/marks.ts";
import { at } from "../../../values/path.ts";
import { fromPlain } from "../../../values/plain-data.ts";
import { listOf, objectOf, stringType } from "../../../values/type.ts";
import { nullValue, Unknown, type Value } from "../../../values/value.ts";
import type { PlannedChange } from "../../plan.ts";
import { ApprovedChanges } from "./approved-changes.ts";

const login = objectOf({ address: stringType });
const type = objectOf({
  path: stringType,
  revision: stringType,
  names: listOf(stringType),
  ssh: login,
});
const object = (path: string, more: { revision?: string | Unknown; address?: string | Unknown } = {}) =>
  fromPlain(
    {
      path,
      revision: more.revision ?? "1",
      names: ["a"],
      ssh: { address: more.address ?? "h1" },
    },
    type,
  );
const none = nullValue(type);

/** Approves changes whose `path` is sensitive. Returns a function that yields the request that the provider receives. */
function approve(...objects: (readonly [before: Value, after: Value])[]) {
  const approved = new ApprovedChanges();
  approved.register(
    objects.map(
      ([before, after], i) =>
        ({
          type: "t",
          address: `t.step${i}`,
          before,
          after: markPaths(after, [{ path: at("path"), marks: new Set(["sensitive"]) }]),
          decision: { action: before === none ? "create" : "update" },
        }) as PlannedChange,
    ),
  );
  return async (prior: Value, planned: Value, type = "t") => {
    const received: ApplyRequest[] = [];
    const provider = {
      schema: { resources: new Map([["t", { attributes: {}, blocks: {} }]]) },
      applyResource(request: ApplyRequest) {
        received.push(request);
        return { state: planned };
      },
    } as unknown as Provider;
    await approved.apply(provider, {
      type,
      prior,
      planned,
      config: planned,
      plannedPrivate: new Uint8Array(),
    });
    return received[0]!;
  };
}

const update = [object("/a"), object("/a", { revision: "2" })] as const;
const create = [none, object("/a", { revision: new Unknown() })] as const;
const createAnywhere = [none, object("/a", { address: new Unknown() })] as const;

test.each([
  ["the deletion of a stored object", update, object("/a"), none, "t", true],
  ["another update of a stored object", update, object("/a"), object("/a", { revision: "3" }), "t", true],
  ["another stored object", update, object("/b"), none, "t", false],
  ["another type", update, object("/a"), none, "u", false],
  ["the creation of a stored object", update, none, object("/a"), "t", false],
  ["a value that was unknown", create, none, object("/a", { revision: "7" }), "t", true],
  ["another new object", create, none, object("/b", { revision: "7" }), "t", false],
  ["another host", create, none, object("/a", { address: "h2" }), "t", false],
  ["a host that was unknown", createAnywhere, none, object("/a", { address: "h2" }), "t", true],
  ["another object on that host", createAnywhere, none, object("/b", { address: "h2" }), "t", false],
])(
  "adds sensitive paths only to a matching request: %s",
  async (_, change, prior, planned, name, matches) => {
    const { sensitivePaths } = await approve(change)(prior, planned, name);
    expect(sensitivePaths).toEqual(matches ? [at("path")] : undefined);
  },
);

test("names identical steps in plan order", async () => {
  const apply = approve(create, create);
  expect((await apply(none, object("/a"))).instance?.address).toBe("t.step0");
  expect((await apply(none, object("/a"))).instance?.address).toBe("t.step1");
});
