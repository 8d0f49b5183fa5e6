// The picture viewer of a shared folder. Without scripts, each tile is still a plain link to its picture.

export const viewerStyle = `dialog{width:100%;height:100%;max-width:none;max-height:none;padding:0;border:0;background:#0b1016;color:#fff}
dialog[open]{display:grid;grid-template:auto minmax(0,1fr)/minmax(0,1fr)}dialog nav{display:flex;gap:8px;align-items:center;padding:10px 12px 10px 20px}
dialog bdi{flex:1;overflow:hidden;font-weight:600;text-overflow:ellipsis;white-space:nowrap}dialog :is(button,.button){flex:none;background:#2a3442;color:#fff}
dialog img{width:100%;height:100%;object-fit:contain;touch-action:pinch-zoom}dialog>button{position:absolute;top:50%;left:12px;width:44px;height:44px;padding:0 0 4px;border-radius:50%;font-size:1.5rem;line-height:1}dialog>button+button{left:auto;right:12px}`;

export const viewerMarkup =
  '<dialog aria-label="Viewer"><nav><bdi></bdi><a class="button" download>Download</a><button>Close</button></nav><img alt="" draggable="false"><button aria-label="Previous">‹</button><button aria-label="Next">›</button></dialog>';

/** It reads names from the DOM and writes them as text. */
export const viewerScript = `
const tiles = [...document.querySelectorAll('.tile a')];
const dialog = document.querySelector('dialog');
const [title, download, exit, picture, previous, next] = dialog.querySelectorAll('bdi, a, button, img');
let position = 0;
let startX = 0;
function show(wanted) {
  position = (wanted + tiles.length) % tiles.length;
  picture.src = download.href = tiles[position].href;
  picture.alt = title.textContent = tiles[position].firstChild.alt;
  if (!dialog.open) dialog.showModal();
}
tiles.forEach((tile, at) => {
  tile.onclick = (event) => {
    if (event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    show(at);
  };
});
picture.onerror = () => {
  if (picture.src === download.href) picture.src = tiles[position].firstChild.src;
};
exit.onclick = () => dialog.close();
previous.onclick = () => show(position - 1);
next.onclick = () => show(position + 1);
dialog.onkeydown = ({ key }) => {
  if (key === 'ArrowLeft' || key === 'ArrowRight') show(position + (key === 'ArrowLeft' ? -1 : 1));
};
picture.onpointerdown = ({ clientX }) => {
  startX = clientX;
};
picture.onpointerup = ({ clientX }) => {
  if (Math.abs(clientX - startX) > 50) show(position + Math.sign(startX - clientX));
};`;
