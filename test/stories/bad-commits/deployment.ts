/** @module Describes a circuit with one service and its files. A deployment is plain data, so JSON can store it. */

export interface File {
  readonly kind: "file";
  /** A `page` answers one URL. The `library` has a definition that the page `a` needs. */
  readonly role: "page" | "library" | "certificate" | "key";
  /** The identity of the file, which a rename keeps. It is also the name of a page. */
  readonly id: string;
  step: string;
  /** The file's name without its extension. */
  name: string;
  /** A certificate matches the key with the same version. */
  version: number;
  defect?: "typo" | "unhealthy";
  /** Set if the content is an edit of a file that the host already has. The `name` then distinguishes the edit. */
  readonly edit?: "line" | "block";
}

/** One step whose entries or parts are the members. */
export interface Bundle {
  readonly kind: "tree" | "fragments";
  readonly name: string;
  members: File[];
}

/** A step that fails, or during which the user presses Ctrl-C. */
export interface Obstacle {
  readonly kind: "failure" | "pause";
}

export interface Module {
  readonly kind: "module";
  readonly name: string;
  /** Whether the module has its own handler for the service. Otherwise, its call notifies the service's handler. */
  readonly hasHandler: boolean;
  members: (File | Obstacle)[];
}

/** The ready-made `nginx` module, or the hand-written unit `shop`, with the main handler. */
export interface Service {
  readonly kind: "service";
  readonly name: "nginx" | "shop";
  readonly isModule: boolean;
  /** Whether the hand-written handlers have a `check`. Without one, a bad file stops `shop`. */
  readonly hasCheck: boolean;
  /** The setting that the page `main` shows. */
  version: number;
  /** An unhealthy service has a port that sshd holds (nginx), or listens on the wrong port (shop). */
  defect?: "typo" | "unhealthy";
}

export type Member = File | Obstacle | Bundle | Module | Service;

/** The members of the circuit, in order. */
export type Deployment = Member[];

/** The pages that a deployment can have, apart from `main`. */
export const pageNames = ["a", "b", "c", "d", "e"] as const;

export const findService = (deployment: Deployment): Service =>
  deployment.find((member) => member.kind === "service")!;

export const listModules = (deployment: Deployment): readonly Module[] =>
  deployment.filter((member) => member.kind === "module");

export const listFiles = (deployment: Deployment): readonly File[] =>
  deployment
    .flatMap((member): Member[] => ("members" in member ? member.members : [member]))
    .filter((member) => member.kind === "file");

/** Returns the body of each page by its name, without regard to defects. */
export const describePages = (deployment: Deployment): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [
      { id: "main", version: findService(deployment).version },
      ...listFiles(deployment).filter(({ role }) => role === "page"),
    ].map(({ id, version }) => [id, `${id}-${version}`]),
  );
