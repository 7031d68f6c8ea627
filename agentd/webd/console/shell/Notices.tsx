// SPDX-License-Identifier: Apache-2.0
// Follows the user's requests to their end, in a corner. A failure or a warning stays until it is closed.
import { useEffect } from "react";
import { request } from "../api/routes";
import { useCell } from "../state/cell";
import { dismiss, notices, type Notice } from "../state/notices";
import { useQuery } from "../state/store";
import { Icon } from "../ui/Icon";
import { Sentence, State } from "../ui/parts";
import { TaskState, taskTime } from "../ui/tasks";

const SHOWN_MS = 4000;

function One({ notice }: { notice: Notice }): JSX.Element {
  const { title, task: id, messages, hasFailed, isPending } = notice;
  const task = useQuery(!!id && request("task_show", { id }), { everyMs: 1000 }).data;
  const isOver = !messages.length && (!id || task?.state === "done");
  useEffect(() => {
    const timer = isOver ? setTimeout(() => dismiss(notice), notice.task ? 3 * SHOWN_MS : SHOWN_MS) : undefined;
    return () => clearTimeout(timer);
  }, [isOver, notice]);
  return (
    <div className="notice">
      <div>
        <b>{id ? <a href={`/tasks/${id}`}>{title}</a> : title}</b>
        <div>
          {task ? <TaskState task={task} /> : <State is={hasFailed ? "failed" : isPending ? "requested" : "done"} />}
          {task?.state === "done" && ` in ${taskTime(task)}`}
        </div>
        {[...messages, ...(task?.result ? [task.result] : [])].map((text, index) => (
          <small key={index}>
            <Sentence text={text} />
          </small>
        ))}
      </div>
      <button className="plain" aria-label={`Dismiss: ${title}`} onClick={() => dismiss(notice)}>
        <Icon name="close" />
      </button>
    </div>
  );
}

export function Notices(): JSX.Element {
  return (
    <aside className="notices" aria-label="Your requests" aria-live="polite">
      {useCell(notices).map((one) => (
        <One key={one.key} notice={one} />
      ))}
    </aside>
  );
}
