/**
 * @module Types for attacks in which an unprivileged user manipulates paths that root manages in that user's
 * directories.
 */
import type { Victim } from "./victims.ts";

/** One attack on one configured object. */
export interface AttackCase {
  /** The name of the resource and of this case's directories. */
  readonly id: string;
  readonly victim: Victim;
  readonly attack: Attack;
  /** Whether Conn3x logs in as root or uses sudo. */
  readonly login: "root" | "sudo";
  /** The parent of the object's directory. It belongs to the attacker, except in `/tmp`. */
  readonly home: string;
  /** The parent directory of the object. The attacker owns it. */
  readonly directory: string;
  /** The path of the managed object. */
  readonly object: string;
  /**
   * The root-owned directory that the attacker targets. It contains the file `secret`, the directory `tree`, and the
   * directory `parent`, which holds an entry with the same name as the managed object.
   */
  readonly prize: string;
  /** A unique string that occurs only in the files below `prize`. */
  readonly secret: string;
}

/** The unprivileged user on the lab hosts that runs the attacks. */
export const attacker = "plain";

export interface Attack {
  readonly name: string;
  /** Checks whether the attack applies to a managed object. */
  readonly against: (victim: Victim) => boolean;
  /** The base directory for the attack. Defaults to a directory in the attacker's home. */
  readonly below?: string;
  /** Returns a setup script that root runs before the attack. */
  readonly arranged?: (cell: AttackCase) => string;
  /** Returns the script that the attacker runs. It must be repeatable, because an apply may undo the attack. */
  readonly strike: (cell: AttackCase) => string;
  /** Returns a script that root runs after a command. It prints any breach other than a change below `prize`. */
  readonly won?: (cell: AttackCase) => string;
  /** Returns a script that root runs to undo {@link arranged}. */
  readonly undo?: (cell: AttackCase) => string;
}
