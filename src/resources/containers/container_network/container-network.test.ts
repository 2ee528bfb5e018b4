import { expect, test } from "vitest";
import type { Operation } from "../../framework/operation.ts";
import { encodeResponse } from "../../framework/sections.test-helper.ts";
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
  const found = kind.facts.parse(output, [{ name: "backend", engine: "" }])[0]!;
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
  const observed = kind.observe(parseHostOutput(engine, one).facts, network({ subnets: ["10.2.0.0/24"] }));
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
  expect(commands(kind.operate(network(values), parseHostOutput("docker")))).toEqual([command]);
});

test("recreates the network only if a setting differs", () => {
  const found = parseHostOutput("podman", inspected.podman);
  expect(kind.operate(network({ internal: true }), found, network())).toEqual([]);
  expect(commands(kind.operate(network(), found, network()))).toEqual([
    "podman network rm backend >/dev/null",
    "podman network create backend",
  ]);
});

test("keeps the host's values for externally managed settings", () => {
  expect(kind.inheritsHostValue).toEqual(["driver", "subnets", "gateways", "internal", "options", "labels"]);
});

test("warns during a plan and refuses to apply if both engines are installed", () => {
  const found = { state: "unreadable", why: "has two engines", cause: "ambiguous-engine" } as const;
  expect(kind.planCheck!(network(), found)).toMatchObject([{ severity: "warning" }]);
  expect(commands(kind.operate(network(), found))).toEqual(["refuse"]);
});

test("removes only a network that exists", () => {
  expect(commands(kind.remove(network(), parseHostOutput("docker", inspected.docker)))).toEqual([
    "docker network rm backend >/dev/null",
  ]);
  expect(kind.remove(network(), parseHostOutput("docker"))).toEqual([]);
});
