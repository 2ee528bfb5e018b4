/** @module Records what the delivering steps of a run do to their files, for the steps that manage the same files. */
import { getHostIdentity } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";
import type { ReadResult } from "../../resources/framework/fact-query.ts";
import { formatId } from "../../resources/framework/instance-id.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import type { AnyStepImplementation } from "../read/step-facts.ts";

/** The deliveries of one run on one host. */
export interface HostDeliveries {
  /** The paths of the edited files that the run may deliver again. Their current content is then irrelevant. */
  readonly pending: Set<string>;
  /** The paths of the files from which the plan removes edits by delivering them again. */
  readonly restoring: Set<string>;
  /** The paths of the files from which the run has removed edits by delivering them again, or that `-adopt` had to edit. */
  readonly restored: Set<string>;
  /** The facts of the steps whose metadata a delivering step has set for them, from before that change. */
  readonly original: Map<string, ReadResult<unknown>>;
}

/** A step that changes a file that an earlier step delivers. */
interface LaterStep {
  readonly session: Session;
  readonly kind: AnyStepImplementation;
  readonly desired: PlainObject;
}

const getStepKey = ({ kind, desired }: LaterStep): string => `${kind.type} ${formatId(kind, desired)}`;

/** The deliveries of one run. */
export class DeliveryRegistry {
  readonly #hosts = new Map<string, HostDeliveries>();

  /** Whether nothing has been recorded for any host. */
  get isEmpty(): boolean {
    return this.#hosts.size === 0;
  }

  /** Records the facts of a later step before a delivering step makes its change. */
  recordOriginal(step: LaterStep, found: ReadResult<unknown>): void {
    this.on(step.session).original.set(getStepKey(step), found);
  }

  /** Returns the facts of a step from before a delivering step made its change, or undefined if none did. */
  findOriginal(step: LaterStep): ReadResult<unknown> | undefined {
    if (this.isEmpty) return undefined;
    const { original } = this.on(step.session);
    return original.size === 0 ? undefined : original.get(getStepKey(step));
  }

  /** The records by host. `resume-apply.ts` transfers them to another provider. */
  get hosts(): Map<string, HostDeliveries> {
    return this.#hosts;
  }

  /** Returns the deliveries on a host, for reading or for recording. */
  on(session: Session): HostDeliveries {
    const host = getHostIdentity(session);
    const found = this.#hosts.get(host) ?? {
      pending: new Set(),
      restoring: new Set(),
      restored: new Set(),
      original: new Map(),
    };
    this.#hosts.set(host, found);
    return found;
  }
}
