import type { KindContract } from "../kind-contract.ts";

const volume = (name: string, mark: string) => ({ name, engine: "docker", labels: { mark } });
const shows = (name: string, text: string) => `docker volume inspect ${name} | grep -q ${text}`;
const recreate = (name: string, flags: string) =>
  `docker volume rm ${name} && docker volume create ${flags} ${name}`;

export const contract: KindContract = {
  type: "conn3x_container_volume",
  labTest: "kinds/containers.test.ts",
  valid: { name: "data" },
  invalid: [
    ...["name", "engine", "on_remove"].map((name) => [{ [name]: "-wrong" }, name] as const),
    ...["options", "labels"].map((name) => [{ [name]: { "A=B": "c" } }, name] as const),
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  importedAs: "docker/life",
  labLife: [
    {
      settings: () => volume("life", "first"),
      known: "name",
      edited: () => volume("life", "second"),
      otherIdentities: { engine: "podman" },
      another: () => volume("other", "second"),
      drift: { script: () => recreate("life", ""), paths: ['labels["mark"]'] },
      proof: () => shows("life", "first"),
      vanish: () => "docker volume rm life",
      staysWhenRemoved: true,
    },
  ],
  owned: Object.entries({ labels: "--label", options: "--opt" }).map(([setting, flag]) => ({
    setting,
    lab: true,
    settings: () => ({ name: "owned", engine: "docker", [setting]: { type: "tmpfs", device: "ours" } }),
    byHand: () => recreate("owned", `${flag} type=tmpfs ${flag} device=theirs`),
    theirs: () => shows("owned", "theirs"),
    beside: { on_remove: "delete" },
  })),
};
