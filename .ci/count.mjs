/**
 * Reads a Vitest JSON report and prints the counts as `PASSED FAILED`. Each failed test is listed on stderr with the
 * first line of its error.
 */
import { readFileSync } from "node:fs";

const { numPassedTests, numFailedTests, testResults } = JSON.parse(readFileSync(process.argv[2], "utf8"));
for (const { name, assertionResults } of testResults) {
  for (const { status, fullName, failureMessages } of assertionResults)
    if (status === "failed")
      process.stderr.write(`FAILED ${name}: ${fullName}\n  ${failureMessages[0]?.split("\n")[0]}\n`);
}
process.stdout.write(`${numPassedTests} ${numFailedTests}\n`);
