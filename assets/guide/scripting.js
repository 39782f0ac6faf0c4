const $ = (id) => document.getElementById(id);
const figure = $("scripted");
figure.addEventListener("lock-simulator:change", (event) => {
  $("result").value = event.detail.headline;
});
await customElements.whenDefined("lock-simulator");
$("play").onclick = () => figure.player.play();
$("step").onclick = () => figure.player.step();
$("seek").onclick = () => figure.player.seek(8);
$("fence").onchange = ({ target }) => figure.setAttribute("storage", target.checked ? "fencing" : "any");
