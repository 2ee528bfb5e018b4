/** @module The hosts that a test file declares, with evaluated settings. */
import type { SourceRange } from "../../diagnostics/source.ts";
import type { PlainObject } from "../../values/plain-data.ts";

interface DeclaredHost {
  /** The label of the `host` block. */
  readonly name: string;
  /** The header of the block, for errors. */
  readonly range: SourceRange;
}

/** A host that exists only in plans. */
export interface MockHost extends DeclaredHost {
  readonly type: "mock";
  /** The system whose facts the host has, such as `debian-12`. */
  readonly system: string;
  /** The facts that differ from those of the system. Objects are merged at every depth. */
  readonly facts: PlainObject;
  /** The results of the module's reads by step name, such as `{ version = { stdout = "1.2" } }`. */
  readonly reads: PlainObject;
}

/** A host that the test starts from an image. */
export interface ContainerHost extends DeclaredHost {
  readonly type: "container";
  readonly image: string;
  /** Further options for `podman run` or `docker run`, such as `--cap-add=NET_ADMIN`. */
  readonly options: readonly string[];
}

/** A host that the test reaches with the given login. */
export interface ExistingHost extends DeclaredHost {
  readonly type: "existing";
}

export type HostSpecification = MockHost | ContainerHost | ExistingHost;
