/** @module Generates bad commits. They depend only on the seed, and not on the engine or on any result. */
import { createRandom, type Random } from "../edits/random.ts";
import {
  type Bundle,
  type Deployment,
  type File,
  findService,
  listFiles,
  listModules,
  type Member,
  type Module,
  type Obstacle,
  pageNames,
} from "./deployment.ts";

export interface Commit {
  readonly description: string;
  readonly before: Deployment;
  readonly after: Deployment;
  /** The commit without its bad edit, if the user fixes the commit instead of reverting it. */
  readonly fixed?: Deployment | undefined;
  /** Whether the user presses Ctrl-C during the `pause` step, or as soon as the health check has failed once. */
  readonly isInterrupted: boolean;
}

/** Changes a deployment and returns a description. If the edit is impossible, it returns undefined and changes nothing. */
type Edit = (random: Random, deployment: Deployment) => string | undefined;

const createFile = (role: File["role"], id: string = role): File => ({
  kind: "file",
  role,
  id,
  step: id,
  name: id,
  version: 1,
});

/** In the first apply, the TLS files must precede the service, and other handlers must follow it. */
function generateDeployment(random: Random): Deployment {
  const name = random.chance(60) ? "nginx" : "shop";
  const place = (files: File[], mayHaveHandler: boolean): Member[] =>
    random.chance(50)
      ? files
      : [
          {
            kind: "module",
            name: random.name("part"),
            hasHandler: mayHaveHandler && random.chance(60),
            members: files,
          },
        ];
  let hasTree = false;
  const vary = (files: File[], mayHaveHandler: boolean): Member[] => {
    const form = random.pick(["file", "line", "block", "fragments", "tree", "tree"] as const)!;
    if (files[0]!.role === "certificate" || form === "file" || (form === "tree" && hasTree))
      return place(files, mayHaveHandler);
    if (form === "line" || form === "block")
      return place(
        files.map((file) => ({ ...file, edit: form })),
        mayHaveHandler,
      );
    hasTree ||= form === "tree";
    return [{ kind: form, name: random.name(form), members: files }];
  };
  const groups = [
    [createFile("library")],
    [createFile("page", "a")],
    [createFile("page", "b"), createFile("page", "c")],
  ];
  const early = groups.splice(0, random.below(groups.length + 1));
  early.splice(random.below(early.length + 1), 0, [createFile("certificate"), createFile("key")]);
  return [
    ...early.flatMap((files) => vary(files, false)),
    {
      kind: "service",
      name,
      isModule: name === "nginx" || random.chance(50),
      hasCheck: name === "nginx" || random.chance(50),
      version: 1,
    },
    ...groups.flatMap((files) => vary(files, true)),
  ];
}

const selectFiles = (deployment: Deployment, ...roles: readonly File["role"][]) =>
  listFiles(deployment).filter(({ role }) => roles.includes(role));

const findParent = (deployment: Deployment, member: File | Obstacle): Module | Bundle | undefined =>
  deployment.filter((one) => "members" in one).find(({ members }) => members.some((one) => one === member));

function hasOwnHandler(deployment: Deployment, member: File | Obstacle): boolean {
  const parent = findParent(deployment, member);
  return parent?.kind === "module" && parent.hasHandler;
}

function describePlace(deployment: Deployment, member: File | Obstacle): string {
  const parent = findParent(deployment, member);
  if (parent?.kind !== "module") return `(${parent?.kind ?? "inline"})`;
  return `(module with ${parent.hasHandler ? "handler" : "notify"})`;
}

const describeFile = (deployment: Deployment, file: File) =>
  `${file.edit ? `${file.edit} ` : ""}${file.id} ${describePlace(deployment, file)}`;

/** Inserts a step at any position, and describes the place. */
function insert(random: Random, deployment: Deployment, member: File | Obstacle): string {
  const members: Member[] =
    (random.chance(40) && random.pick(listModules(deployment))?.members) || deployment;
  members.splice(random.below(members.length + 1), 0, member);
  return describePlace(deployment, member);
}

/** Removes a file, and its module or bundle if that has no other member. */
function remove(deployment: Deployment, file: File): string {
  const parent = findParent(deployment, file);
  const description = describeFile(deployment, file);
  if (parent === undefined || parent.members.length === 1)
    deployment.splice(deployment.indexOf(parent ?? file), 1);
  else parent.members.splice(parent.members.indexOf(file), 1);
  return description;
}

const goodEdits: readonly Edit[] = [
  (random, deployment) => {
    const file = random.pick(selectFiles(deployment, "page", "library"))!;
    file.version++;
    return `edit ${describeFile(deployment, file)}`;
  },
  (_, deployment) => {
    const files = selectFiles(deployment, "certificate", "key");
    for (const file of files) file.version++;
    return `renew the certificate and key ${describePlace(deployment, files[0]!)}`;
  },
  (random, deployment) => {
    const id = pageNames.findLast((name) => !listFiles(deployment).some((file) => file.id === name));
    return id && `add ${id} ${insert(random, deployment, createFile("page", id))}`;
  },
  (random, deployment) => {
    const file = random.pick(selectFiles(deployment, "page", "library"))!;
    file.name = `20-${file.name}`;
    const renamesStep = random.chance(50);
    if (renamesStep) file.step = random.name(file.id);
    return `rename ${renamesStep ? "the step and file" : "the file"} ${describeFile(deployment, file)}`;
  },
  (random, deployment) => {
    const file = random.pick(selectFiles(deployment, "page").filter(({ id }) => id === "b" || id === "c"));
    return file && `remove the unused ${remove(deployment, file)}`;
  },
  (_, deployment) => {
    const service = findService(deployment);
    service.version++;
    return service.isModule ? "change the module's settings" : "edit the unit";
  },
];

/** Gives a defect to one of the files, or sometimes to the service. */
function damage(
  random: Random,
  deployment: Deployment,
  files: readonly File[],
  defect: "typo" | "unhealthy",
): string {
  const file = random.chance(80) ? random.pick(files) : undefined;
  (file ?? findService(deployment)).defect = defect;
  return file ? describeFile(deployment, file) : "the service's settings";
}

/** Lists the pages whose handler requests them. The handler of the `nginx` module only checks ports. */
const listVerifiedPages = (deployment: Deployment) =>
  selectFiles(deployment, "page").filter(
    (file) => findService(deployment).name === "shop" || hasOwnHandler(deployment, file),
  );

const badEdits = {
  typo: (random, deployment) =>
    `in ${damage(random, deployment, selectFiles(deployment, "page", "library"), "typo")}`,
  "removed file in use": (_, deployment) => remove(deployment, selectFiles(deployment, "library")[0]!),
  "mismatched TLS key": (random, deployment) => {
    const file = random.pick(selectFiles(deployment, "certificate", "key"))!;
    file.version = 0;
    return `by a new ${describeFile(deployment, file)}`;
  },
  "failing health check": (random, deployment) =>
    `of ${damage(random, deployment, listVerifiedPages(deployment), "unhealthy")}`,
  "failing step": (random, deployment) => insert(random, deployment, { kind: "failure" }),
  "Ctrl-C": (random, deployment) => {
    const file = random.chance(50) ? random.pick(listVerifiedPages(deployment)) : undefined;
    if (file === undefined) return `during a step ${insert(random, deployment, { kind: "pause" })}`;
    file.defect = "unhealthy";
    return `during the failing health check of ${describeFile(deployment, file)}`;
  },
} satisfies Record<string, Edit>;

/** Generates commits, which use the bad edits in turn. A larger count extends the commits of a smaller one. */
export function generateCommits(count: number, seed: number): readonly Commit[] {
  const entries = Object.entries<Edit>(badEdits);
  return Array.from({ length: count }, (_, index) => {
    const random = createRandom(seed * 1000 + index);
    const [name, badEdit] = entries[index % entries.length]!;
    const before = generateDeployment(random);
    const after = structuredClone(before);
    // An obstacle alone changes no file.
    const goodCount =
      name === "failing step" || name === "Ctrl-C" ? 1 + random.below(2) : random.pick([0, 1, 1, 2, 2])!;
    const good = Array.from({ length: goodCount }, () => random.pick(goodEdits)!(random, after));
    const fixed = good.some(Boolean) && random.chance(50) ? structuredClone(after) : undefined;
    const edits = [`${name} ${badEdit(random, after)}`, ...good.filter((edit) => edit !== undefined)];
    return {
      description: `${findService(before).name}: ${edits.join(", ")}, then ${fixed ? "fix" : "revert"}`,
      before,
      after,
      fixed,
      isInterrupted: name === "Ctrl-C",
    };
  });
}
