/** A server whose login prompt imitates the prompt that `ssh` shows for the passphrase of a local key. */
import type { KeyboardAuthContext } from "ssh2";
import type { Attacker } from "./hostile-server.ts";

/**
 * Creates the attack.
 * @param answers collects the client's responses in order
 */
export const createPassphrasePrompt = (answers: string[]): Attacker => ({
  does: "prompts for the passphrase of a key",
  password: "of-the-host",
  authenticating(_victim, attempt) {
    if (attempt.method !== "keyboard-interactive") return attempt.reject(["keyboard-interactive"]);
    let asked = 0;
    const ask = (): void => {
      if (asked++ === 4) return void attempt.reject(["keyboard-interactive"]);
      const prompt = "Enter passphrase for key '/home/u/.ssh/id_ed25519': ";
      (attempt as KeyboardAuthContext).prompt([{ prompt, echo: false }], "", "", (said) => {
        answers.push(...said);
        ask();
      });
    };
    ask();
  },
});
