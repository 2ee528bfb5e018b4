/** @module The advice for a secret that other users can read in a cron job or timer. */

export const commandAdvice =
  'The command of a job appears in the process list. Put the secret into "environment" and refer to it as $NAME, or let the command read a file that you write with "secret_content".';

export const rewriteAdvice =
  "The next change of the job moves it to a private file. To do that now, apply with -replace and the name of this step, as in -replace=web/report.";
