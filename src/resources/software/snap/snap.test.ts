/** The sample output was captured from the snapd 2.57 client, connected to a fake daemon. */

import { expect, test } from "vitest";
import type { PlainObject } from "../../../values/plain-data.ts";
import { withDefaults } from "../../framework/hook-requests.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import { observeObject } from "../../framework/step-lifecycle.ts";
import { snapKind } from "./snap.ts";

const list = `Name  Version  Rev  Tracking       Publisher    Notes
a     1.0      4    latest/stable  canonical**  -
b     1.0      4    5.21/stable/…  canonical**  classic
c     1.0      4    -              canonical**  -`;
const options = '{\n\t"ports": {\n\t\t"http": 80\n\t}\n}';
const hostOutput = encodeResponse({ list }, { options });

test.each<[PlainObject, PlainObject]>([
  [{ name: "a", channel: "stable", options: { "ports.http": "80", ports: '{ "http": 80 }' } }, {}],
  [{ name: "a", options: { "ports.http": "81", "ports.https": "443" } }, { options: { "ports.http": "80" } }],
  [{ name: "b", channel: "5.21/stable/ubuntu-24.04" }, {}],
  [
    { name: "b", channel: "5.21", hold: true },
    { channel: "5.21/stable/…", hold: false },
  ],
  [{ name: "c", channel: "stable" }, { channel: "-" }],
  [{ name: "d" }, { state: "absent" }],
])("reads the settings %j with the drift %j", (settings, drift) => {
  const object = { state: null, channel: null, hold: null, options: null, ...settings };
  const [found] = snapKind.read.query.parse(hostOutput, [
    snapKind.read.query.subject(withDefaults(snapKind, object)),
  ]);
  expect(found?.state === "present" && observeObject(snapKind, object, found.facts)).toEqual({
    ...object,
    ...drift,
  });
});
