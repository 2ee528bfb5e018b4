/** @module A server that sends an endless series of distinct keyboard-interactive prompts. */
import type { KeyboardAuthContext } from "ssh2";
import type { Attacker } from "./hostile-server.ts";

export const endlessPrompts: Attacker = {
  does: "sends endless prompts and never completes the login",
  password: "known",
  authenticating(_victim, attempt) {
    if (attempt.method !== "keyboard-interactive") return attempt.reject(["keyboard-interactive"]);
    let asked = 0;
    const ask = (): void =>
      (attempt as KeyboardAuthContext).prompt([{ prompt: `question ${asked++}`, echo: false }], "", "", ask);
    ask();
  },
};
