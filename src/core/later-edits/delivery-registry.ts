/** @module Records what the delivering steps of a run do to their files, for the steps that manage the same files. */
import { getHostIdentity } from "../../host/login/index.ts";
import type { Session } from "../../host/ssh/index.ts";

/** The deliveries of one run on one host. */
interface HostDeliveries {
  /** The paths of the edited files that the run may deliver again. Their current content is then irrelevant. */
  readonly pending: Set<string>;
  /** The paths of the files from which the run has removed edits by delivering them again. */
  readonly restored: Set<string>;
}

/** The deliveries of one run. */
export class DeliveryRegistry {
  readonly #hosts = new Map<string, HostDeliveries>();

  /** Whether nothing has been recorded for any host. */
  get isEmpty(): boolean {
    return this.#hosts.size === 0;
  }

  /** Returns the deliveries on a host, for reading or for recording. */
  on(session: Session): HostDeliveries {
    const host = getHostIdentity(session);
    const found = this.#hosts.get(host) ?? { pending: new Set(), restored: new Set() };
    this.#hosts.set(host, found);
    return found;
  }
}
