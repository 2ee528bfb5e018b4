/**
 * @module The states that an instance is shown in, each with its mark and its name.
 */
import type { Effect } from "../../../engine/json/index.ts";
import type { Status } from "./results.ts";

/** What is planned for an instance, what became of that, or what was found on its host. */
export type State = Effect | Exclude<Status, "done"> | "drifted" | "gone" | "unread";

export interface Appearance {
  readonly mark: string;
  readonly label: string;
  readonly color: "green" | "yellow" | "red" | "magenta" | "cyan" | "plain";
  /** Whether its host counts among those that change, changed or drifted. */
  readonly counts: boolean;
}

/** In the order of a legend. */
export const appearances: Readonly<Record<State, Appearance>> = {
  failed: { mark: "×", label: "failed", color: "red", counts: false },
  ignored: { mark: "i", label: "failure ignored", color: "yellow", counts: false },
  not_done: { mark: "…", label: "not done", color: "magenta", counts: false },
  unread: { mark: "?", label: "not read", color: "magenta", counts: false },
  new: { mark: "+", label: "new", color: "green", counts: true },
  taken_over: { mark: "*", label: "taken over", color: "yellow", counts: true },
  adopted: { mark: "*", label: "taken over as it is", color: "plain", counts: false },
  updated: { mark: "~", label: "updated", color: "yellow", counts: true },
  drifted: { mark: "~", label: "changed on the host", color: "yellow", counts: true },
  replaced: { mark: "±", label: "replaced", color: "magenta", counts: true },
  removed: { mark: "-", label: "removed", color: "red", counts: true },
  gone: { mark: "-", label: "gone", color: "red", counts: true },
  runs: { mark: "!", label: "run", color: "cyan", counts: true },
  kept: { mark: " ", label: "left on the host", color: "plain", counts: false },
  forgotten: { mark: " ", label: "forgotten", color: "plain", counts: false },
  recorded: { mark: " ", label: "only recorded", color: "plain", counts: false },
  unneeded: { mark: " ", label: "not needed", color: "plain", counts: false },
  left_out: { mark: " ", label: "left out", color: "plain", counts: false },
  none: { mark: " ", label: "unchanged", color: "plain", counts: false },
};
