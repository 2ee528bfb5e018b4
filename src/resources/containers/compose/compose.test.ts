import { describe, expect, test } from "vitest";
import type { ComposeFacts, Model, ProjectContainer, Service } from "./facts.ts";
import { renderProject } from "./project-files.ts";
import { keepsVersion, listServiceChanges } from "./service-changes.ts";

const file = (text?: string) => ({ content: text === undefined ? undefined : Buffer.from(text) });

const container = (service: string, state: object = {}) =>
  ({
    Image: "sha256:1",
    State: { Status: "running", ExitCode: 0, ...state },
    Config: {
      Image: "web:1",
      Labels: { "com.docker.compose.service": service, "com.docker.compose.config-hash": "same" },
    },
  }) as unknown as ProjectContainer;

const model = (web: Service = {}, more: Partial<Model> = {}): Model => ({
  services: { web },
  hashes: new Map([["web", "same"]]),
  variables: "",
  ...more,
});

const inline = (content: string) =>
  model({ configs: [{ source: "site" }] }, { configs: { site: { content } } });

const waitsForJob = { depends_on: { job: { condition: "service_completed_successfully" } } };

test.for<[string, boolean, Model, Partial<ComposeFacts>]>([
  ["a stopped container", true, model(), {}],
  ["a missing container with a digest", true, model({ image: "web@sha256:1" }), { containers: [] }],
  ["a missing container with a tag", false, model({ image: "web:1" }), { containers: [] }],
  ["a moved tag", false, model(), { images: [{ Id: "sha256:2", RepoTags: ["web:1"] }] }],
  ["a project with a job", false, model({}, { services: { web: waitsForJob, job: { scale: 0 } } }), {}],
])("the repair of %s keeps the version: %s", ([, expected, project, found]) => {
  const facts = {
    containers: [container("web", { Status: "exited" })],
    images: [],
    ...found,
  } as ComposeFacts;
  const changes = listServiceChanges(project, facts);
  expect(changes.map((change) => keepsVersion(change, project, facts))).toEqual([expected]);
});

describe("listServiceChanges", () => {
  const running = container("web");
  test.for<[string, Model, Partial<ComposeFacts>, string[]]>([
    ["keeps a running service", model(), {}, []],
    ["removes an inactive service", model(), { containers: [running, container("debug")] }, ["remove"]],
    ["does not create a service without replicas", model({ scale: 0 }), { containers: [] }, []],
    ["adds a missing replica", model({ deploy: { replicas: 2 } }), {}, ["scale"]],
    [
      "starts a service that exited successfully",
      model(),
      { containers: [container("web", { Status: "exited" })] },
      ["start"],
    ],
    [
      "recreates a crashing service",
      model(),
      { containers: [container("web", { Status: "restarting" })] },
      ["recreate"],
    ],
    [
      "recreates an unhealthy service",
      model(),
      { containers: [container("web", { Health: { Status: "unhealthy" } })] },
      ["recreate"],
    ],
    [
      "recreates a service whose tag has moved",
      model(),
      { images: [{ Id: "sha256:2", RepoTags: ["web:1"] }] },
      ["recreate"],
    ],
    [
      "recreates a service whose inline config changes",
      inline("new"),
      { current: inline("old") },
      ["recreate"],
    ],
  ])("%s", ([, wanted, facts, actions]) => {
    const files = { content: file(), variables: file() };
    const found = { engine: "docker", files, containers: [running], images: [], ...facts };
    expect(listServiceChanges(wanted, found).map(({ action }) => action)).toEqual(actions);
  });
});

describe("renderProject", () => {
  const unset = { content: "", environment: null, secret_environment: null, secret_intact: null };
  const render = (settings: object, variables?: string) =>
    renderProject({ ...unset, ...settings }, { content: file(), variables: file(variables) })!.variables;
  const withSecret = render({ secret_environment: { A: "hush" } });

  test("keeps a handwritten .env if the step has no variables", () => {
    expect(render({}, "A=theirs\n")).toBe("A=theirs\n");
  });

  test("deletes its own .env with the last variable", () => {
    expect(render({}, withSecret)).toBe("");
  });

  test("keeps externally managed secrets", () => {
    expect(render({ environment: { B: "1" }, secret_intact: false }, withSecret)).toMatch(/B="1".*A="hush"/s);
  });
});
