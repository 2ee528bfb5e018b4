import type { PlainObject } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";

const network = (name: string) => ({ name, engine: "podman" });
const shows = (name: string, text: string) => `podman network inspect ${name} | grep -q '${text}'`;
const recreate = (name: string, flags: string) =>
  `podman network rm ${name} && podman network create ${flags} ${name}`;

/** Returns a case in which the first entry of `settings` is externally managed. */
const owned = (settings: PlainObject, flags: string, text: string) => ({
  setting: Object.keys(settings)[0]!,
  lab: true,
  settings: () => ({ ...network("owned"), ...settings }),
  byHand: () => recreate("owned", flags),
  theirs: () => shows("owned", text),
  beside: { on_remove: "delete" },
});

export const contract: KindContract = {
  type: "conn3x_container_network",
  labTest: "kinds/containers.test.ts",
  valid: { name: "backend" },
  invalid: [
    ...["name", "engine", "on_remove"].map((name) => [{ [name]: "-wrong" }, name] as const),
    ...["options", "labels"].map((name) => [{ [name]: { "A=B": "c" } }, name] as const),
    [{ subnets: ["10.0.0.0/33"] }, "subnets"],
    [{ subnets: ["10.0.0.5/24"] }, "subnets"],
    [{ subnets: ["fd00::/64"] }, "subnets"],
    [{ gateways: ["router"] }, "gateways"],
    [{ gateways: ["10.0.0.1"] }, "gateways"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  importedAs: "podman/life",
  labLife: [
    {
      settings: () => ({ ...network("life"), internal: true }),
      known: "name",
      edited: () => network("life"),
      otherIdentities: { engine: "docker" },
      another: () => network("other"),
      drift: { script: () => recreate("life", ""), paths: ["internal"] },
      proof: () => shows("life", 'internal": true'),
      vanish: () => "podman network rm life",
    },
  ],
  owned: [
    owned({ driver: "bridge" }, "-d macvlan --subnet 10.77.0.0/24", "macvlan"),
    owned({ subnets: ["10.77.0.0/24"] }, "--subnet 10.78.0.0/24", "10.78.0.0"),
    owned({ gateways: ["10.77.0.9"], subnets: ["10.77.0.0/24"] }, "--subnet 10.77.0.0/24", "10.77.0.1"),
    owned({ internal: false }, "--internal", 'internal": true'),
    owned({ options: { mtu: "1400" } }, "-o mtu=1300", '"1300"'),
    owned({ labels: { a: "ours" } }, "--label a=theirs", "theirs"),
  ],
};
