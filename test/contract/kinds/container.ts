import type { Plain } from "../../../src/values/plain-data.ts";
import type { KindContract } from "../kind-contract.ts";

/** Returns the settings of a stopped container. The lab test covers running containers with both engines. */
const container = (name: string) => ({ name, engine: "docker", image: "localhost/web:1", running: false });
const shows = (name: string, text: string) => `docker container inspect ${name} | grep -q '${text}'`;

/**
 * Returns a case in which the container is recreated externally. The edit of another setting recreates it again and
 * must preserve the external value.
 */
const owned = (setting: string, value: Plain, byHand: string, text: string) => ({
  setting,
  lab: true,
  settings: () => ({ ...container("owned"), [setting]: value }),
  byHand: () => `docker rm owned && docker ${byHand.replace(" ", " --name owned ")}`,
  theirs: () => shows("owned", text),
  beside: setting === "user" ? { restart: "always" } : { user: "0" },
  done: () => shows("owned", "conn3x.created-from"),
});

export const contract: KindContract = {
  type: "conn3x_container",
  labTest: "kinds/containers.test.ts",
  valid: { name: "web", image: "web" },
  invalid: [
    ...["name", "engine", "image", "restart", "on_remove"].map(
      (name) => [{ [name]: "-wrong" }, name] as const,
    ),
    ...["ports", "volumes", "networks", "options"].map((name) => [{ [name]: ["~/a:/b"] }, name] as const),
    ...["environment", "secret_environment", "labels"].map(
      (name) => [{ [name]: { "A=B": "c" } }, name] as const,
    ),
    [{ options: ["--publish=80"] }, "options"],
    [{ networks: ["host", "backend"] }, "networks"],
    [{ environment: { A: "b" }, secret_environment: { A: "c" } }, "secret_environment"],
    [{ quadlet: true, engine: "docker" }, "quadlet"],
    [{ quadlet: true, secret_environment: { A: "b\nc" } }, "secret_environment"],
    [{ quadlet: true, command: ["a", ""] }, "command"],
    [{ drift: { mode: "x" } }, "drift.mode"],
  ],
  importedAs: "docker/life",
  labLife: [
    {
      settings: () => ({ ...container("life"), restart: "on-failure" }),
      known: "name",
      edited: () => container("life"),
      otherIdentities: { engine: "podman" },
      another: () => container("other"),
      drift: { script: () => "docker update --restart always life", paths: ["restart"] },
      proof: () => shows("life", "on-failure"),
      vanish: () => "docker rm life",
    },
  ],
  owned: [
    owned("image", "localhost/web:1", "create localhost/web:2", "VERSION=2"),
    owned("command", ["ours"], "create localhost/web:1 theirs", "theirs"),
    owned("environment", { A: "ours" }, "create -e B=theirs localhost/web:1", "B=theirs"),
    owned("ports", ["81:80"], "create -p 8282:80 localhost/web:1", '"8282"'),
    owned("volumes", ["ours:/a"], "create -v theirs:/a localhost/web:1", "theirs:/a"),
    owned("networks", ["none"], "create --network host localhost/web:1", 'NetworkMode": "host'),
    owned("labels", { a: "ours" }, "create -l a=theirs localhost/web:1", "theirs"),
    owned("user", "ours", "create -u theirs localhost/web:1", "theirs"),
    owned("restart", "no", "create --restart always localhost/web:1", "always"),
    owned("options", ["--read-only"], "create localhost/web:1", 'ReadonlyRootfs": false'),
    owned("running", false, "run -d localhost/web:1", 'Running": true'),
  ],
};
