/**
 * @module Login secrets in a module are refused: only the root module can configure the provider, and anywhere else they would
 * be stored.
 */
import { type Diagnostic, errorDiagnostic } from "../../diagnostics/diagnostic.ts";

/** What a compiled `ssh` block has as its `login` where a module was given a secret. No circuit has such a name. */
export const refusedEntry = "(secret in a module)";

export const secretInModule = (location: Pick<Diagnostic, "range" | "attribute">): Diagnostic =>
  errorDiagnostic(
    "login-secret-in-module",
    "A module cannot have login secrets",
    'A password, passphrase or private_key here would be stored in the state with every step. Set it in a circuit of the root module, and call the module in that circuit: circuit "web" { hosts = …  ssh { … }  module "NAME" { … } }. Or set it in provider "conn3x" { ssh { … } }, or use a key file or an agent.',
    location,
  );
