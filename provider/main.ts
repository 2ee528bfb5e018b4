/** @module The program `terraform-provider-conn3x`, which OpenTofu and Terraform start. */
import { keepHeapSmallWhileWaiting } from "../src/platform/v8/flags.ts";
import { runProviderProcess } from "./server/process.ts";

void runProviderProcess(async () => {
  // The import is lazy so that the resource types and the SSH client do not delay the plugin handshake.
  const { openProvider } = await import("./open-provider.ts");
  // This fixes the size of the young generation, so it follows the import, which lets it grow.
  keepHeapSmallWhileWaiting();
  return openProvider();
});
