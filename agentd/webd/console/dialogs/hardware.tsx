// SPDX-License-Identifier: Apache-2.0
// Changes a guest's hardware. Only changed keys are sent, and only if the guest is still as the dialog shows it.
import type { ReactNode } from "react";
import { request, type GuestDetails, type Request, type Schemas } from "../api/routes";
import type { Device } from "../logic/guest";
import { plain } from "../logic/text";
import { useQuery } from "../state/store";
import { action, type Action, type Actions } from "../ui/actions";
import { Check, Input, NumberInput, Row, Select, SizeInput, type Values } from "../ui/fields";
import { Form } from "../ui/Form";
import { BridgeSelect, useIsos, volumeName } from "./choices";
import { moveVolume } from "./moveVolume";
import { isUnused, resize } from "./storage";

/** With options it is a choice, whose first is the default. */
interface Setting {
  key: string;
  label: string;
  options?: string[];
  isNumber?: boolean;
  isNeeded?: boolean;
  qemuOnly?: boolean;
}

const OFF_ON = ["off", "on"];

export const MACHINE: Setting[] = [
  { key: "memory_mib", label: "Memory (MiB)", isNumber: true, isNeeded: true },
  { key: "memory_max_mib", label: "Maximum memory (MiB)", isNumber: true },
  { key: "vcpus", label: "vCPUs", isNumber: true, isNeeded: true },
  { key: "vcpus_max", label: "Maximum vCPUs", isNumber: true },
  { key: "cpu", label: "CPU model", qemuOnly: true },
  { key: "boot", label: "Boot order", options: ["disk,cdrom", "cdrom,disk", "net,disk"] },
  { key: "firmware", label: "Firmware", options: ["bios", "uefi"], qemuOnly: true },
  { key: "vnc", label: "Screen", options: ["on", "off"] },
  { key: "tablet", label: "Tablet pointer", options: OFF_ON, qemuOnly: true },
  { key: "guest_agent", label: "Guest agent", options: OFF_ON, qemuOnly: true },
  { key: "hyperv", label: "Hyper-V enlightenments", options: OFF_ON, qemuOnly: true },
  { key: "pci_devices", label: "PCI devices", qemuOnly: true },
  { key: "on_crash", label: "After a crash", options: ["restart", "stop"] },
  { key: "description", label: "Description" },
];
const DISK: Setting[] = [
  { key: "bus", label: "Bus", options: ["virtio", "scsi", "sata", "ide"], qemuOnly: true },
  { key: "readonly", label: "Read-only", options: OFF_ON },
  { key: "iops", label: "Limit (IOPS)", isNumber: true, qemuOnly: true },
  { key: "mib_per_s", label: "Limit (MiB/s)", isNumber: true, qemuOnly: true },
  { key: "iothread", label: "I/O thread", options: OFF_ON, qemuOnly: true },
];
const NIC: Setting[] = [
  { key: "vlan", label: "VLAN", isNumber: true },
  { key: "model", label: "Model", options: ["virtio", "e1000", "e1000e", "rtl8139", "vmxnet3"], qemuOnly: true },
  { key: "link", label: "Link", options: ["up", "down"], qemuOnly: true },
  { key: "mbit_per_s", label: "Limit (Mbit/s)", isNumber: true, qemuOnly: true },
  { key: "trunk", label: "Tagged by the guest", qemuOnly: true },
  { key: "mac_filter", label: "Only its own MAC address", options: OFF_ON, qemuOnly: true },
  { key: "ips", label: "Only these IP addresses", qemuOnly: true },
  { key: "vhost", label: "vhost-net", options: [...OFF_ON, "auto"], qemuOnly: true },
  { key: "queues", label: "Queues", isNumber: true, qemuOnly: true },
];

export const settingsOf = (guest: GuestDetails, all: Setting[]): Setting[] => all.filter((one) => !one.qemuOnly || !guest.hypervisor);

export function valueOf(keys: Device["keys"], { key, options }: Setting): string {
  const value = keys[key] ?? options?.[0] ?? "";
  return typeof value === "boolean" ? (value ? "on" : "off") : String(value);
}

function SettingField({ setting: { key, label, options, isNumber, isNeeded }, value }: { setting: Setting; value: string }): JSX.Element {
  const shared = { label, name: key, defaultValue: value, required: isNeeded };
  if (options) return <Select {...shared} options={[...new Set([...options, value])]} />;
  return isNumber ? <NumberInput {...shared} min={1} /> : <Input {...shared} />;
}

interface Change {
  title: string;
  verb?: string;
  guest: GuestDetails;
  settings?: Setting[];
  keys?: Device["keys"];
  request: (changed: Schemas["Settings"], later: true | undefined, values: Values) => Request;
  children?: (values: Values) => ReactNode;
}

function ChangeForm({ title, verb = "Save", guest, settings = [], keys, request, children }: Change): JSX.Element {
  const offered = settingsOf(guest, settings);
  function requestsOf(values: Values): Request[] {
    const changed = offered.filter((one) => values.flag(one.key) && values.needed(one.key) !== valueOf(keys ?? {}, one).trim());
    const one = request(Object.fromEntries(changed.map(({ key }) => [key, values.needed(key)])), values.flag("later"), values);
    return keys && !Object.keys(one.body ?? {}).length ? [] : [{ ...one, revision: guest.revision }];
  }
  return (
    <Form title={title} verb={verb} requests={requestsOf}>
      {(values) => (
        <>
          {children?.(values)}
          {offered.length > 0 && (
            <Row>
              {offered.map((one) => (
                <SettingField key={one.key} setting={one} value={valueOf(keys ?? {}, one)} />
              ))}
            </Row>
          )}
          {guest.node && <Check name="later" label="Only at its next start" hint="Otherwise what can change while it runs does so now, and the rest waits." />}
        </>
      )}
    </Form>
  );
}

export function editMachine(guest: GuestDetails): Action {
  const { name } = guest;
  return action(
    "Edit",
    "guest_set",
    <ChangeForm
      title={`Edit ${name}`}
      guest={guest}
      settings={MACHINE}
      keys={guest.next_spec ?? guest.spec}
      request={(changed, later) => request("guest_set", { name, later }, changed)}
    />,
  );
}

function DiskSource({ isNew }: { isNew: boolean }): JSX.Element {
  const unused = (useQuery(request("volume_list")).data ?? []).filter(isUnused).map(volumeName);
  return (
    <Row>
      <Select label="Volume" name="volume" options={[["", "A new one"], ...unused]} />
      {isNew && <SizeInput label="Size (GiB)" name="size" required />}
    </Row>
  );
}

export function addDisk(guest: GuestDetails): Action {
  const { name } = guest;
  return action(
    "Add disk",
    "guest_disk_add",
    <ChangeForm
      title={`Add a disk to ${name}`}
      verb="Add"
      guest={guest}
      settings={DISK}
      request={(settings, later, { text, size }) => request("guest_disk_add", { name }, { disk: text("volume") ?? size("size", "G") ?? "", settings, later })}
    >
      {(values) => <DiskSource isNew={!values.text("volume")} />}
    </ChangeForm>,
  );
}

export function diskActions(guest: GuestDetails, { id: disk, keys }: Device, volume?: Schemas["Volume"]): Actions {
  const { name } = guest;
  return [
    volume && resize(volume),
    volume && moveVolume(volume),
    action(
      "Edit",
      "guest_disk_set",
      <ChangeForm
        title={`Edit ${disk} of ${name}`}
        guest={guest}
        settings={DISK}
        keys={keys}
        request={(changed, later) => request("guest_disk_set", { name, disk, later }, changed)}
      />,
    ),
    action(
      "Detach",
      "guest_disk_remove",
      <ChangeForm title={`Detach ${disk} from ${name}`} verb="Detach" guest={guest} request={(_, later) => request("guest_disk_remove", { name, disk, later })}>
        {() => <p>The volume {plain(keys.volume)} stays, with its data. If the guest runs, unmount the disk there first.</p>}
      </ChangeForm>,
    ),
  ];
}

export function addNic(guest: GuestDetails): Action {
  const { name } = guest;
  return action(
    "Add NIC",
    "guest_nic_add",
    <ChangeForm
      title={`Add a NIC to ${name}`}
      verb="Add"
      guest={guest}
      settings={NIC}
      request={(settings, later, values) => request("guest_nic_add", { name }, { bridge: values.needed("bridge"), settings, later })}
    >
      {() => <BridgeSelect />}
    </ChangeForm>,
  );
}

export function nicActions(guest: GuestDetails, { id: nic, keys }: Device): Actions {
  const { name } = guest;
  const moved = (bridge?: string): Schemas["Settings"] => (bridge && bridge !== keys.bridge ? { bridge } : {});
  return [
    action(
      "Edit",
      "guest_nic_set",
      <ChangeForm
        title={`Edit ${nic} of ${name}`}
        guest={guest}
        settings={NIC}
        keys={keys}
        request={(changed, later, values) => request("guest_nic_set", { name, nic, later }, { ...moved(values.text("bridge")), ...changed })}
      >
        {() => <BridgeSelect now={plain(keys.bridge)} />}
      </ChangeForm>,
    ),
    action(
      "Remove",
      "guest_nic_remove",
      <ChangeForm title={`Remove ${nic} from ${name}`} verb="Remove" guest={guest} request={(_, later) => request("guest_nic_remove", { name, nic, later })}>
        {() => <p>The guest loses its connections through {plain(keys.bridge)}.</p>}
      </ChangeForm>,
    ),
  ];
}

function IsoSelect(): JSX.Element {
  return <Select label="ISO" name="iso" required options={useIsos()} hint="Upload more under Storage." />;
}

export function insertIso(guest: GuestDetails, drive?: string): Action {
  const { name } = guest;
  return action(
    "Insert ISO",
    "guest_media_insert",
    <ChangeForm
      title={`Insert an ISO into ${name}`}
      verb="Insert"
      guest={guest}
      request={(_, later, values) => request("guest_media_insert", { name }, { volume: values.needed("iso"), drive, later })}
    >
      {() => <IsoSelect />}
    </ChangeForm>,
  );
}

export function driveActions(guest: GuestDetails, { id: drive, keys }: Device): Actions {
  const { name } = guest;
  return [
    insertIso(guest, drive),
    !!keys.volume &&
      action(
        "Eject",
        "guest_media_eject",
        <ChangeForm
          title={`Eject ${plain(keys.volume)}`}
          verb="Eject"
          guest={guest}
          request={(_, later) => request("guest_media_eject", { name, drive, later })}
        />,
      ),
  ];
}
