import { expect, test } from "vitest";
import { listFlaggedSettings } from "../../framework/hook-requests.ts";
import type { Operation } from "../../framework/operation.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
import {
  buildApplyOperations,
  buildDeleteOperations,
  checkStep,
  observeObject,
} from "../../framework/step-lifecycle.ts";
import { testObject } from "../../framework/testing/test-object.ts";
import { containerNetworkKind as kind } from "./container-network.ts";

const network = (values = {}) => testObject(kind, { name: "backend", ...values });

// The fields follow the examples in docker-network-inspect(1) and podman-network-inspect(1).
const inspected = {
  docker: {
    Name: "backend",
    Driver: "bridge",
    Internal: true,
    IPAM: { Config: [{ Subnet: "10.1.0.0/24", Gateway: "10.1.0.1" }] },
    Options: {},
    Labels: {},
  },
  podman: {
    name: "backend",
    driver: "bridge",
    internal: true,
    subnets: [{ subnet: "10.1.0.0/24", gateway: "10.1.0.1" }],
  },
};

function parseHostOutput(engine: string, ...networks: readonly object[]) {
  const output = encodeResponse({ engine, inspected: `${JSON.stringify(networks)}\x1e` });
  const found = kind.read.query.parse(output, [{ name: "backend", engine: "" }])[0]!;
  if (found.state !== "present") throw new Error("The output was not parsed.");
  return found;
}

/** Returns the last command of each script, without quotes. */
const commands = (operations: readonly Operation[]) =>
  operations.map((one) =>
    one.do === "script"
      ? one.script.text
          .split("\n")
          .at(-1)!
          .replace(/'|"\$@"/g, "")
          .replace(/ +/g, " ")
      : one.do,
  );

test.each(Object.entries(inspected))("parses the inspect output of %s", (engine, one) => {
  const observed = observeObject(
    kind,
    network({ subnets: ["10.2.0.0/24"] }),
    parseHostOutput(engine, one).facts,
  );
  expect(observed).toMatchObject({
    engine,
    driver: null,
    internal: true,
    subnets: ["10.1.0.0/24"],
    gateways: null,
  });
});

test.each([
  [{}, "docker network create backend"],
  [{ driver: "bridge" }, "docker network create --driver=bridge backend"],
  [
    { subnets: ["10.1.0.0/24", "fd00::/64"], internal: true },
    "docker network create --subnet=10.1.0.0/24 --subnet=fd00::/64 --ipv6 --internal backend",
  ],
])("creates a network with the settings %j", (values, command) => {
  expect(
    commands(buildApplyOperations(kind, { object: network(values), found: parseHostOutput("docker") })),
  ).toEqual([command]);
});

test("recreates the network only if a setting differs", () => {
  const found = parseHostOutput("podman", inspected.podman);
  expect(
    buildApplyOperations(kind, { object: network({ internal: true }), found, prior: network() }),
  ).toEqual([]);
  expect(commands(buildApplyOperations(kind, { object: network(), found, prior: network() }))).toEqual([
    "podman network rm backend >/dev/null",
    "podman network create backend",
  ]);
});

test("keeps the host's values for externally managed settings", () => {
  expect(listFlaggedSettings(kind, "inheritsHostValue")).toEqual([
    "driver",
    "subnets",
    "gateways",
    "internal",
    "options",
    "labels",
  ]);
});

test("warns during a plan and refuses to apply if both engines are installed", () => {
  const found = { state: "unreadable", why: "has two engines", cause: "ambiguous-engine" } as const;
  expect(checkStep(kind, { object: network(), found })).toMatchObject([{ severity: "warning" }]);
  expect(commands(buildApplyOperations(kind, { object: network(), found }))).toEqual(["refuse"]);
});

test("removes only a network that exists", () => {
  expect(
    commands(
      buildDeleteOperations(kind, { prior: network(), found: parseHostOutput("docker", inspected.docker) }),
    ),
  ).toEqual(["docker network rm backend >/dev/null"]);
  expect(buildDeleteOperations(kind, { prior: network(), found: parseHostOutput("docker") })).toEqual([]);
});
