import { create } from "@bufbuild/protobuf";
import { decode, encode } from "@msgpack/msgpack";
import { describe, expect, test } from "vitest";
import { providerSchema } from "../../../src/core/index.ts";
import { upgradeState } from "../../../src/core/stored/upgrade-state.ts";
import { getStringAt } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import { schemaType } from "../../../src/values/schema/schema.ts";
import { DynamicValueSchema } from "./tfplugin6.generated.ts";
import { encodeUpgradedState, prepareUpgradedState } from "./upgraded-state.ts";
import { fromWireValue } from "./values.ts";

const schema = providerSchema.resources.get("conn3x_file")!;
const type = schemaType(schema);
const receive = (msgpack: Uint8Array) => fromWireValue(create(DynamicValueSchema, { msgpack }), type);

describe.each([false, true])("an upgraded state (prepared: %s)", (isPrepared) => {
  const stored = { path: `/${isPrepared}`, ssh: { address: "web1" } };
  const json = JSON.stringify(stored);
  const upgraded = upgradeState("conn3x_file", schema, schema.version, json).value!;
  const send = () => {
    if (isPrepared) prepareUpgradedState(upgraded, type);
    return decode(encodeUpgradedState(upgraded, type)) as object;
  };

  test("is sent with the stored values", () => {
    expect(send()).toMatchObject(stored);
  });

  test("is not decoded again when the engine sends it back", () => {
    expect(receive(encode(send()))).toBe(upgraded);
  });

  test("is decoded if the engine has changed it", () => {
    const received = receive(encode({ ...send(), path: "/other" }));
    expect(getStringAt(received, at("path"))).toBe("/other");
    expect(getStringAt(received, at("ssh", "address"))).toBe("web1");
  });
});
