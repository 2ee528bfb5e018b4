/** Prints a measurement next to its budget, and sets a failing exit status if the budget is exceeded. */
export function checkBudget(name: string, figure: number, budget: number, unit: string): void {
  const isWithin = figure <= budget;
  console.log(`${name}: ${figure.toFixed(2)} ${unit}, ${isWithin ? "within" : "OVER"} ${budget} ${unit}`);
  if (!isWithin) process.exitCode = 1;
}
