// SPDX-License-Identifier: Apache-2.0
// Chooses a file that the cluster has already, or uploads one while the rest of the form is filled in.
import { useEffect, useState } from "react";
import { asProblem } from "../api/client";
import { request } from "../api/routes";
import { upload, uploadName } from "../api/upload";
import { bytes } from "../logic/text";
import { duration } from "../logic/time";
import { useQuery } from "../state/store";
import { Input, Select, type Option } from "./fields";
import { Callout } from "./parts";

interface Progress {
  sent: number;
  total: number;
  perSecond: number;
}

async function uploadAll(files: File[], signal: AbortSignal, report: (progress: Progress) => void): Promise<void> {
  const total = files.reduce((sum, file) => sum + file.size, 0);
  let before = 0;
  let first: { sent: number; ms: number } | undefined;
  if (new Set(files.map(uploadName)).size < files.length) throw new Error("Two of these files would get the same name. Rename one, with Latin letters.");
  report({ sent: 0, total, perSecond: 0 });
  for (const file of files) {
    await upload(file, signal, (at) => {
      first ??= { sent: before + at, ms: Date.now() };
      report({ sent: before + at, total, perSecond: (1000 * (before + at - first.sent)) / (Date.now() - first.ms + 1) });
    });
    before += file.size;
  }
}

/** `done` has the names of all its uploads so far. */
function useUpload(files: File[]): { progress?: Progress; failure?: string; done: string[] } {
  const [state, setState] = useState({});
  const [done, setDone] = useState<string[]>([]);
  useEffect(() => {
    if (!files.length) return setState({});
    const running = new AbortController();
    addEventListener("beforeunload", (event) => event.preventDefault(), running);
    void uploadAll(files, running.signal, (progress) => setState({ progress }))
      .then(() => {
        setDone((before) => [...files.map(uploadName), ...before]);
        setState({});
      })
      .catch((error) => running.signal.aborted || setState({ failure: asProblem(error).message }))
      .finally(() => running.abort());
    return () => running.abort();
  }, [files]);
  return { ...state, done };
}

function Uploading({ sent, total, perSecond }: Progress): JSX.Element {
  return (
    <label className="field">
      <small>
        Uploading: {bytes(sent)} of {bytes(total)}
        {perSecond > 0 && `, ${bytes(perSecond)}/s, ${duration((1000 * (total - sent)) / perSecond)} left`}
      </small>
      <progress value={sent} max={total} />
    </label>
  );
}

/** Its value is `file`: /uploads/NAME, or one of `volumes`. `fits` chooses among the uploads. With `multiple`, more may follow the chosen one. */
export function FilePicker(props: { label: string; hint?: string; fits: RegExp; volumes?: string[]; multiple?: boolean }): JSX.Element {
  const [files, setFiles] = useState<File[]>([]);
  const [chosen, setChosen] = useState("");
  const { progress, failure, done } = useUpload(files);
  const uploads = (useQuery(request("upload_list")).data ?? []).filter((one) => one.complete && props.fits.test(one.name)).map((one) => one.name);
  const options = [...new Set([...done, ...uploads])].map((name): Option => [`/uploads/${name}`, `${name} (uploaded)`]).concat(props.volumes ?? []);
  const prompt: Option = ["", progress ? "Uploading…" : options.length ? "Choose, or upload below" : "None yet: upload one below"];
  function take(picked: File[]): void {
    const main = picked.find((file) => props.fits.test(file.name)) ?? (props.multiple && chosen ? undefined : picked[0]);
    if (main) setChosen(`/uploads/${uploadName(main)}`);
    setFiles(picked);
  }
  return (
    <>
      <Select
        label={props.label}
        name="file"
        required
        options={progress ? [prompt] : [prompt, ...options]}
        value={progress || failure ? "" : chosen}
        onChange={(event) => {
          setChosen(event.target.value);
          setFiles([]);
        }}
      />
      <Input
        label="Upload from this computer"
        name=""
        type="file"
        hint={props.hint}
        multiple={props.multiple}
        onChange={(event) => take([...(event.target.files ?? [])])}
      />
      {progress && <Uploading {...progress} />}
      {failure && <Callout kind="bad">{failure}</Callout>}
    </>
  );
}
