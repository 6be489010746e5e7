// A rider's page. Open index.html#url=NODE&rider=NAME&token=TOKEN; a real page gets its token from a sign-in.
import { connect, newKey } from "@parvi/client";
import { useLive } from "@parvi/client/react";
import { useState } from "react";
import { createRoot } from "react-dom/client";
import type { components, paths } from "./generated/api";

type Schemas = components["schemas"];

const given = new URLSearchParams(location.hash.slice(1));
const rider = given.get("rider") ?? "eve";
const parvi = connect<paths>({ url: given.getAll("url"), token: () => given.get("token") ?? undefined });
const mine = `trip.rider=${encodeURIComponent(rider)}`;
const open = "status=RIDE_STATUS_SEARCHING&status=RIDE_STATUS_UNDER_WAY";

async function requestRide() {
  const body = { rider, pickup: { latitude: 60.17, longitude: 24.94 }, fareCents: "1250" };
  const { error } = await parvi.POST("/ride/{id}/request", { params: { path: { id: newKey() } }, body });
  if (error) throw new Error(error.detail);
}

function Car({ id }: { id: string }) {
  const position = useLive<Schemas["rides.v1.CarState"]>(parvi, `/car/${id}`).value?.position;
  return <li>{id} {position ? `${position.latitude}, ${position.longitude}` : "off"}</li>;
}

function Rides() {
  const rides = useLive<Schemas["ride.Entities"]>(parvi, `/ride?${mine}&${open}`);
  const totals = useLive<Schemas["parvi.Totals"]>(parvi, `/_totals/ride?${mine}&groupBy=status`);
  const [failure, setFailure] = useState("");
  return (
    <>
      <h1>Rides of {rider}</h1>
      <button onClick={() => requestRide().then(() => setFailure(""), (why: Error) => setFailure(why.message))}>
        Request a ride
      </button>
      <p role="alert">{failure || rides.problem?.detail}</p>
      <h2>Open rides</h2>
      <ul id="rides">{rides.value?.entities.map(({ id }) => <li key={id}>ride {id.slice(-6)}</li>)}</ul>
      <h2>All my rides</h2>
      <ul id="totals">
        {totals.value?.groups?.map(({ value, count }) => (
          <li key={value}>{value?.replace("RIDE_STATUS_", "").replace("_", " ").toLowerCase()}: {count}</li>
        ))}
      </ul>
      <h2>Drivers</h2>
      <ul id="cars">{Array.from({ length: 50 }, (_, n) => <Car key={n} id={`d${n}`} />)}</ul>
    </>
  );
}

createRoot(document.querySelector("main")!).render(<Rides />);
